// Confluent's Go serializers against an empty registry: go run . URL. Messages go to stdout in hex, for `registrar decode`.
package main

import (
	"fmt"
	"os"
	"reflect"
	"strings"

	sr "github.com/confluentinc/confluent-kafka-go/v2/schemaregistry"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde"
	avro "github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/avrov2"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/jsonschema"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/protobuf"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/test"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"
)

type Line struct{ Sku string }
type Order struct {
	ID    int64
	Lines []Line
}

var passed, failed int
var url = os.Args[1]

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// A new client each time, so that nothing comes from a cache.
func client() sr.Client {
	config := sr.NewConfig(url)
	if strings.Contains(url, "@") {
		config.BasicAuthCredentialsSource = "URL"
	}
	return must(sr.NewClient(config))
}

func check(name string, step func() bool) {
	defer func() {
		if fault := recover(); fault != nil {
			failed++
			fmt.Fprintln(os.Stderr, "FAILED", name, fault)
		}
	}()
	if !step() {
		panic("wrong value")
	}
	passed++
}

func serdes(format string, config serde.SerializerConfig) (writer serde.Serializer, base *serde.BaseSerializer, reader serde.Deserializer) {
	switch format {
	case "avro":
		s := must(avro.NewSerializer(client(), serde.ValueSerde, &avro.SerializerConfig{SerializerConfig: config}))
		writer, base, reader = s, &s.BaseSerializer, must(avro.NewDeserializer(client(), serde.ValueSerde, avro.NewDeserializerConfig()))
	case "json":
		s := must(jsonschema.NewSerializer(client(), serde.ValueSerde, &jsonschema.SerializerConfig{SerializerConfig: config, EnableValidation: true}))
		writer, base, reader = s, &s.BaseSerializer, must(jsonschema.NewDeserializer(client(), serde.ValueSerde, jsonschema.NewDeserializerConfig()))
	default:
		s := must(protobuf.NewSerializer(client(), serde.ValueSerde, &protobuf.SerializerConfig{SerializerConfig: config}))
		writer, base, reader = s, &s.BaseSerializer, must(protobuf.NewDeserializer(client(), serde.ValueSerde, protobuf.NewDeserializerConfig()))
	}
	return
}

func trip(format, topic string, sent any, how string) bool {
	config := serde.SerializerConfig{AutoRegisterSchemas: how == "register" || how == "header" || how == "normalize",
		UseSchemaID: -1, UseLatestVersion: how == "latest", NormalizeSchemas: how == "normalize"}
	writer, base, reader := serdes(format, config)
	if how == "header" {
		base.SchemaIDSerializer = serde.HeaderSchemaIDSerializer
	}
	headers, bytes, err := writer.SerializeWithHeaders(topic, sent)
	got := reflect.New(reflect.TypeOf(sent).Elem()).Interface()
	must(0, err)
	must(0, reader.DeserializeWithHeadersInto(topic, headers, bytes, got))
	if how != "header" {
		fmt.Printf("%x\n", bytes)
	}
	if message, ok := sent.(proto.Message); ok {
		return proto.Equal(message, got.(proto.Message))
	}
	return reflect.DeepEqual(sent, got)
}

// For tests/clients/retries: go run . fetch URL [MaxRetries=0].
func fetch(withoutRetries bool) {
	config := sr.NewConfig(os.Args[2])
	if withoutRetries {
		config.MaxRetries = 0
	}
	reader := must(avro.NewDeserializer(must(sr.NewClient(config)), serde.ValueSerde, avro.NewDeserializerConfig()))
	var order struct {
		ID int64 `avro:"id"`
	}
	must(0, reader.DeserializeInto("orders", []byte{0, 0, 0, 0, 1, 2}, &order))
	if order.ID != 1 {
		panic("wrong value")
	}
}

func main() {
	if os.Args[1] == "attempts" {
		attempts()
		return
	}
	if os.Args[1] == "fetch" {
		fetch(os.Args[len(os.Args)-1] == "MaxRetries=0")
		return
	}
	if os.Args[1] == "loop" {
		url = os.Args[3]
		loop(os.Args[2], os.Args[4])
		return
	}
	order := &Order{1, []Line{{"a"}}}
	for _, c := range []struct {
		format, topic string
		value         any
	}{
		{"avro", "go-avro", order}, {"json", "go-json", order},
		{"protobuf", "go-import", &test.DependencyMessage{IsActive: true, TestMesssage: &test.TestMessage{TestString: "a"}}},
		{"protobuf", "go-nested", &test.NestedMessage{UpdatedAt: &timestamppb.Timestamp{Seconds: 1}, MapType: map[string]string{"a": "b"}}},
		{"protobuf", "go-inner", &test.NestedMessage_InnerMessage{Id: "x"}},
		{"protobuf", "go-cycle", &test.LinkedList{Value: 1, Next: &test.LinkedList{Value: 2}}},
	} {
		for _, how := range []string{"register", "lookup", "latest", "header", "normalize"} {
			check(c.topic+" "+how, func() bool { return trip(c.format, c.topic, c.value, how) })
		}
	}
	check("JSON Schema with a reference, and evolution", func() bool {
		must(client().Register("go-line", sr.SchemaInfo{SchemaType: "JSON", Schema: `{"type":"object","properties":{"Sku":{"type":"string"}}}`}, false))
		text := `{"type":"object","additionalProperties":false,"properties":{"ID":{"type":"integer"},"Lines":{"type":"array","items":{"$ref":"line.json"}}%s}}`
		info := sr.SchemaInfo{SchemaType: "JSON", References: []sr.Reference{{Name: "line.json", Subject: "go-line", Version: 1}}}
		for _, more := range []string{"", `,"Note":{"type":"string"}`} {
			info.Schema = fmt.Sprintf(text, more)
			must(client().Register("go-ref-value", info, false))
		}
		info.Schema = fmt.Sprintf(text, "")
		return !must(client().TestSubjectCompatibility("go-ref-value", info)) && trip("json", "go-ref", order, "latest")
	})
	check("the subject of an association", func() bool {
		request := sr.AssociationCreateOrUpdateRequest{ResourceName: "linked", ResourceNamespace: "cluster", ResourceID: "cluster:linked", ResourceType: "topic",
			Associations: []sr.AssociationCreateOrUpdateInfo{{Subject: "go-avro-value", AssociationType: "value", Lifecycle: "WEAK"}}}
		must(client().CreateAssociation(request))
		return trip("avro", "linked", order, "lookup") && !strings.Contains(fmt.Sprint(must(client().GetAllSubjects())), "linked")
	})
	fmt.Fprintf(os.Stderr, "%d passed, %d failed\n", passed, failed)
	os.Exit(failed)
}
