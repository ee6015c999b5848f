// Does with franz-go what Consume.java, Produce.java, Copy.java and Secured.java do. The first argument names one; its arguments follow.
package main

import (
	"fmt"
	"os"
	"strconv"
)

func main() {
	args := os.Args[2:]
	if os.Args[1] == "Copy" {
		copyNumbers(args[0], args[1])
	}
	if os.Args[1] == "Secured" {
		secured(args[0], args[1:])
		return
	}
	if os.Args[1] == "Consume" {
		for _, address := range args[2:] {
			read(address, args[0], number(args[1]))
		}
		return
	}
	values, err := os.ReadFile(args[1])
	check(err)
	for _, address := range args[4:] {
		write(address, args[0], values, number(args[2]), args[3])
	}
}

func number(text string) int {
	value, err := strconv.Atoi(text)
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
