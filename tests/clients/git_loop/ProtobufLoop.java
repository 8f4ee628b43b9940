// The Java client of test_loop.py for Protobuf.
import com.google.protobuf.*;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.confluent.kafka.serializers.protobuf.*;
import java.io.FileInputStream;
import java.util.*;

public class ProtobufLoop {
  public static void main(String[] args) throws Exception {
    boolean registers = args[2].equals("register");
    // This release cannot normalize, so it finds a pushed file only as the latest version.
    var config = Map.of("schema.registry.url", args[1], "auto.register.schemas", registers, "use.latest.version", !registers);
    if (!registers && !args[2].equals("lookup")) {
      var reader = new KafkaProtobufDeserializer<Message>();
      reader.configure(config, false);
      System.out.println(reader.deserialize("lines", HexFormat.of().parseHex(args[2])));
      return;
    }
    var files = new HashMap<String, FileDescriptor>();
    for (var file : DescriptorProtos.FileDescriptorSet.parseFrom(new FileInputStream("descriptors")).getFileList()) {
      files.put(file.getName(), FileDescriptor.buildFrom(file, files.values().toArray(FileDescriptor[]::new)));
    }
    var type = files.get("shop/line.proto").findMessageTypeByName("Line");
    var line = DynamicMessage.newBuilder(type).setField(type.findFieldByName("Sku"), "kettle").build();
    var writer = new KafkaProtobufSerializer<Message>();
    writer.configure(config, false);
    System.out.println(HexFormat.of().formatHex(writer.serialize("lines", line)));
  }
}
