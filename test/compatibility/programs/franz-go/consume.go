package main

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Reads a topic to its end. 0 bytes leave the client's default.
func read(address, topic string, partitionBytes int) {
	ctx := context.Background()
	options := []kgo.Opt{
		kgo.SeedBrokers(address), kgo.ConsumeTopics(topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
	}
	if partitionBytes > 0 {
		options = append(options, kgo.FetchMaxPartitionBytes(int32(partitionBytes)))
	}
	client, err := kgo.NewClient(options...)
	check(err)
	defer client.Close()
	ends, err := kadm.NewClient(client).ListEndOffsets(ctx, topic)
	check(err)
	left, size := int64(0), 0
	ends.Each(func(end kadm.ListedOffset) { left += end.Offset })
	from := time.Now()
	for left > 0 {
		fetches := client.PollFetches(ctx)
		check(fetches.Err())
		fetches.EachRecord(func(record *kgo.Record) {
			size += len(record.Value)
			left--
		})
	}
	fmt.Println(size, time.Since(from).Microseconds())
}
