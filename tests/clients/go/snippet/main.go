// Registers a schema at SCHEMA_REGISTRY_URL and prints the prefix of a record. An Avro library appends the data.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/twmb/franz-go/pkg/sr"
)

const order = `{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}`

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	registry := must(sr.NewClient(sr.URLs(os.Getenv("SCHEMA_REGISTRY_URL"))))
	created := must(registry.CreateSchema(context.Background(), "orders-value", sr.Schema{Schema: order}))
	prefix := must(new(sr.ConfluentHeader).AppendEncode(nil, created.ID, nil))
	fmt.Printf("%x version %d\n", prefix, created.Version)
}
