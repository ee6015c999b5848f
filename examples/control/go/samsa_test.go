package orders

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"strings"
	"testing"
)

// Samsa is a cluster that lasts as long as one test.
type Samsa struct {
	Bootstrap []string
	control   string
	t         testing.TB
}

// StartSamsa runs `samsa up` from the PATH, with further options such as "--brokers", "3".
func StartSamsa(t testing.TB, options ...string) *Samsa {
	t.Helper()
	command := exec.Command("samsa", append([]string{"up", "--port", "0", "--control", "0", "--stop-on-eof"}, options...)...)
	var log strings.Builder
	command.Stderr = &log
	input, err := command.StdinPipe()
	must(t, err)
	output, err := command.StdoutPipe()
	must(t, err)
	must(t, command.Start())
	// samsa stops when its input closes: here, or if the test is killed.
	t.Cleanup(func() {
		input.Close()
		if err := command.Wait(); err != nil {
			t.Errorf("samsa: %v\n%s", err, &log)
		}
	})
	var control, bootstrap string
	_, err = fmt.Fscanf(output, "control %s\nready %s\n", &control, &bootstrap)
	must(t, err)
	return &Samsa{strings.Split(bootstrap, ","), control, t}
}

// Call sends JSON to the control API and returns the response. An error fails the test.
func (s *Samsa) Call(method, path, body string) json.RawMessage {
	s.t.Helper()
	request, err := http.NewRequest(method, s.control+path, strings.NewReader(body))
	must(s.t, err)
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	must(s.t, err)
	defer response.Body.Close()
	result, err := io.ReadAll(response.Body)
	must(s.t, err)
	if response.StatusCode != http.StatusOK {
		s.t.Fatalf("%s %s: %s", method, path, result)
	}
	return result
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
