package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// The copier of tools/soak/exactly-once/copiers.ts. The session aborts and rewinds by itself after a rebalance.
func copyNumbers(bootstrap, name string) {
	ctx := context.Background()
	session, err := kgo.NewGroupTransactSession(
		kgo.SeedBrokers(strings.Split(bootstrap, ",")...),
		kgo.TransactionalID(name), kgo.TransactionTimeout(30*time.Second), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ConsumerGroup(name), kgo.SessionTimeout(6*time.Second), kgo.HeartbeatInterval(time.Second),
		kgo.ConsumeTopics("numbers"), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
	)
	check(err)
	// Ends the previous instance's transaction, whose pending offsets would block the consumer until it times out.
	_, _, err = session.Client().ProducerID(ctx)
	check(err)
	for {
		var copies []*kgo.Record
		session.PollFetches(ctx).EachRecord(func(record *kgo.Record) {
			for step := range int32(2) {
				partition := (record.Partition + step) % 3
				copies = append(copies, &kgo.Record{Topic: "copies", Partition: partition, Key: []byte(name), Value: record.Value})
			}
		})
		if len(copies) == 0 {
			continue
		}
		check(session.Begin())
		failure := session.ProduceSync(ctx, copies...).FirstErr()
		fmt.Println("open")
		time.Sleep(200 * time.Millisecond)
		isCommitted, err := session.End(ctx, kgo.TransactionEndTry(failure == nil))
		check(err)
		if isCommitted {
			fmt.Println("committed")
		} else {
			fmt.Println("aborting:", failure)
		}
	}
}
