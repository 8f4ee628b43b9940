// The Go client of tests/clients/git_loop: go run . loop FORMAT URL STEP.
package main

import (
	"encoding/hex"
	"fmt"
	"os"

	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"
)

func line(format, sku string) any {
	if format != "protobuf" {
		return &Line{sku}
	}
	var set descriptorpb.FileDescriptorSet
	must(0, proto.Unmarshal(must(os.ReadFile("descriptors")), &set))
	kind := must(must(protodesc.NewFiles(&set)).FindDescriptorByName("shop.Line")).(protoreflect.MessageDescriptor)
	message := dynamicpb.NewMessage(kind)
	message.Set(kind.Fields().ByName("Sku"), protoreflect.ValueOfString(sku))
	return message
}

func loop(format, step string) {
	writer, _, reader := serdes(format, serde.SerializerConfig{AutoRegisterSchemas: step == "register", UseSchemaID: -1,
		NormalizeSchemas: step == "lookup" && format == "protobuf"})
	if step == "register" || step == "lookup" {
		fmt.Printf("%x\n", must(writer.Serialize("lines", line(format, "kettle"))))
		return
	}
	got := line(format, "")
	must(0, reader.DeserializeInto("lines", must(hex.DecodeString(step)), got))
	fmt.Println(got)
}
