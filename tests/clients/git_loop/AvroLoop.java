// The Java client of test_loop.py for Avro.
import io.confluent.kafka.serializers.*;
import java.io.File;
import java.util.*;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;

public class AvroLoop {
  public static void main(String[] args) throws Exception {
    boolean registers = args[2].equals("register");
    var config = Map.of("schema.registry.url", args[1], "auto.register.schemas", registers, "avro.remove.java.properties", !registers);
    if (!registers && !args[2].equals("lookup")) {
      var reader = new KafkaAvroDeserializer();
      reader.configure(config, false);
      System.out.println(reader.deserialize("lines", HexFormat.of().parseHex(args[2])));
      return;
    }
    var schema = new Schema.Parser().parse(new File("line.avsc"));
    // The code generator makes this call for each string.
    GenericData.setStringType(schema.getField("Sku").schema(), GenericData.StringType.String);
    var line = new GenericData.Record(schema);
    line.put("Sku", "kettle");
    var writer = new KafkaAvroSerializer();
    writer.configure(config, false);
    System.out.println(HexFormat.of().formatHex(writer.serialize("lines", line)));
  }
}
