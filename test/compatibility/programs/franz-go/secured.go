// `Secured DIRECTORY CASE...`: see ../../secured-clients.night.test.ts, which has the same program for each client.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

const rounds = 14

func secured(directory string, cases []string) {
	var group sync.WaitGroup
	for _, each := range cases {
		fields := strings.Split(each, ",")
		group.Go(func() {
			values, err := securedValues(fields[0], securedOptions(directory, fields[1], fields[2], fields[3], fields[4]))
			if err != nil {
				values = []string{"failed: " + err.Error()}
			}
			fmt.Println(fields[0], strings.Join(values, ","))
		})
	}
	group.Wait()
}

func securedOptions(directory, address, protocol, mechanism, password string) []kgo.Opt {
	read := func(name string) []byte {
		content, err := os.ReadFile(filepath.Join(directory, name))
		check(err)
		return content
	}
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(read("ca.pem"))
	if protocol == "SSL" {
		certificate, err := tls.X509KeyPair(read("alice.pem"), read("alice.pem"))
		check(err)
		if mechanism != "none" {
			config.Certificates = []tls.Certificate{certificate}
		}
		return []kgo.Opt{kgo.SeedBrokers(address), kgo.DialTLSConfig(config)}
	}
	options, token := []kgo.Opt{kgo.SeedBrokers(address)}, "unsecured-token"
	if protocol == "SASL_SSL" {
		options, token = append(options, kgo.DialTLSConfig(config)), "token"
	}
	return append(options, kgo.SASL(map[string]sasl.Mechanism{
		"PLAIN":         plain.Auth{User: "alice", Pass: password}.AsMechanism(),
		"SCRAM-SHA-256": scram.Auth{User: "alice", Pass: password}.AsSha256Mechanism(),
		"SCRAM-SHA-512": scram.Auth{User: "alice", Pass: password}.AsSha512Mechanism(),
		"OAUTHBEARER":   oauth.Auth{Token: string(read(token))}.AsMechanism(),
	}[mechanism]))
}

func securedValues(name string, options []kgo.Opt) (values []string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	producer, err := kgo.NewClient(slices.Concat(options, []kgo.Opt{kgo.TransactionalID(name)})...)
	check(err)
	defer producer.Close()
	if err := producer.Ping(ctx); err != nil {
		return nil, err
	}
	reading := []kgo.Opt{kgo.ConsumerGroup(name), kgo.ConsumeTopics(name), kgo.FetchIsolationLevel(kgo.ReadCommitted())}
	consumer, err := kgo.NewClient(slices.Concat(options, reading)...)
	check(err)
	defer consumer.Close()
	for round := range rounds {
		value := strconv.Itoa(round)
		check(producer.BeginTransaction())
		check(producer.ProduceSync(ctx, &kgo.Record{Topic: name, Value: []byte(value)}).FirstErr())
		check(producer.EndTransaction(ctx, round != 1))
		for round != 1 && !slices.Contains(values, value) {
			fetches := consumer.PollFetches(ctx)
			check(fetches.Err())
			fetches.EachRecord(func(record *kgo.Record) { values = append(values, string(record.Value)) })
		}
		time.Sleep(400 * time.Millisecond)
	}
	return values, consumer.CommitUncommittedOffsets(ctx)
}
