import io.confluent.kafka.serializers.KafkaAvroDeserializer;
import java.util.HashMap;
import java.util.Map;

/** Reads a message of schema 1 with Confluent's deserializer: `Fetch.java URL [SETTING=VALUE]`. */
public class Fetch {
  public static void main(String[] words) {
    var settings = new HashMap<>(Map.of("schema.registry.url", words[0]));
    if (words.length > 1) {
      settings.put(words[1].split("=")[0], words[1].split("=")[1]);
    }
    var deserializer = new KafkaAvroDeserializer();
    deserializer.configure(settings, false);
    try {
      var order = deserializer.deserialize("orders", new byte[] {0, 0, 0, 0, 1, 2});
      if (!order.toString().equals("{\"id\": 1}")) {
        throw new IllegalStateException("wrong value: " + order);
      }
    } catch (RuntimeException error) {
      // Some of Kafka's exceptions have no stack trace, and the launcher of source files fails to print those.
      System.err.println(error);
      System.exit(1);
    }
  }
}
