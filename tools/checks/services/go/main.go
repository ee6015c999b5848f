// Writes an invoice for each order, with franz-go. The argument names the version; ../README.md lists them.
package main

import (
	"context"
	"log"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	ctx, version := context.Background(), os.Args[1]
	options := []kgo.Opt{
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BROKERS"), ",")...),
		kgo.ConsumerGroup("billing"),
		kgo.ConsumeTopics("orders"),
	}
	if version == "commit-first" {
		options = append(options, kgo.DisableAutoCommit())
	}
	client, err := kgo.NewClient(options...)
	must(err)
	bill := func(order *kgo.Record) {
		log.Printf("billing %s", order.Key)
		invoice := &kgo.Record{Topic: "invoices", Key: order.Key, Value: order.Value}
		if version == "no-flush" {
			client.Produce(ctx, invoice, func(_ *kgo.Record, err error) { must(err) })
		} else {
			must(client.ProduceSync(ctx, invoice).FirstErr())
		}
	}
	waiting := make(chan *kgo.Record, 1000)
	go func() {
		for order := range waiting {
			bill(order)
		}
	}()
	for {
		client.PollFetches(ctx).EachRecord(func(order *kgo.Record) {
			switch version {
			case "worker":
				waiting <- order
			case "commit-first":
				must(client.CommitRecords(ctx, order))
				bill(order)
			default:
				bill(order)
			}
		})
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
