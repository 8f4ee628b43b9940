// A producer and consumer of the generated class Paid. A line of stdin has `write` or `read`, a record in hex, and settings.
import firm.Paid;
import io.confluent.kafka.serializers.KafkaAvroDeserializer;
import io.confluent.kafka.serializers.KafkaAvroSerializer;
import java.util.*;

public class Application {
  static String write(Map<String, String> settings) {
    var paid = new Paid();
    for (var field : paid.getSchema().getFields()) paid.put(field.name(), "the " + field.name());

    var serializer = new KafkaAvroSerializer();
    serializer.configure(settings, false);
    return HexFormat.of().formatHex(serializer.serialize("payments", paid));
  }

  static Object read(Map<String, String> settings, String record) {
    var deserializer = new KafkaAvroDeserializer();
    deserializer.configure(settings, false);
    return deserializer.deserialize("payments", HexFormat.of().parseHex(record));
  }

  public static void main(String[] args) {
    // Some of the jars log to stdout.
    var out = System.out;
    System.setOut(System.err);

    for (var lines = new Scanner(System.in); lines.hasNextLine();) {
      String[] words = lines.nextLine().split("\t");
      var settings = new HashMap<String, String>();
      Arrays.stream(words).skip(2).map(word -> word.split("=", 2)).forEach(pair -> settings.put(pair[0], pair[1]));

      try {
        out.println(words[0].equals("write") ? write(settings) : read(settings, words[1]));
      } catch (RuntimeException error) {
        var causes = new StringBuilder("failed");
        for (Throwable cause = error; cause != null; cause = cause.getCause()) causes.append(": ").append(cause);
        out.println(causes.toString().replace('\n', ' '));
      }
    }
  }
}
