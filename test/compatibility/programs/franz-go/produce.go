package main

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Sends the values, each of which is followed by one byte, and waits for their acknowledgements.
func write(address, topic string, values []byte, recordBytes int, codec string) {
	ctx := context.Background()
	codecs := map[string]kgo.CompressionCodec{
		"none":   kgo.NoCompression(),
		"gzip":   kgo.GzipCompression(),
		"snappy": kgo.SnappyCompression(),
		"lz4":    kgo.Lz4Compression(),
		"zstd":   kgo.ZstdCompression(),
	}
	client, err := kgo.NewClient(
		kgo.SeedBrokers(address), kgo.DefaultProduceTopic(topic), kgo.ProducerBatchCompression(codecs[codec]),
	)
	check(err)
	defer client.Close()
	size := 0
	count := func(record *kgo.Record, err error) {
		check(err)
		size += len(record.Value)
	}
	from := time.Now()
	for at := 0; at < len(values); at += recordBytes + 1 {
		client.Produce(ctx, &kgo.Record{Value: values[at : at+recordBytes]}, count)
	}
	check(client.Flush(ctx))
	fmt.Println(size, time.Since(from).Microseconds())
}
