// Makes the attempts of tests/clients/closed/run.py with Confluent's Java client and Basic credentials.
import io.confluent.kafka.schemaregistry.avro.AvroSchema;
import io.confluent.kafka.schemaregistry.client.CachedSchemaRegistryClient;
import io.confluent.kafka.schemaregistry.client.rest.exceptions.RestClientException;
import io.confluent.kafka.schemaregistry.utils.JacksonMapper;
import java.io.PrintStream;
import java.util.Map;

public class Attempts {
  public static class Attempt { public String url, user, password, ca, subject, schema; }

  static CachedSchemaRegistryClient client(Attempt attempt) {
    var key = Map.of("basic.auth.credentials.source", "USER_INFO", "basic.auth.user.info", attempt.user + ":" + attempt.password);
    return new CachedSchemaRegistryClient(attempt.url, 10, key);
  }

  public static void main(String[] args) throws Exception {
    var out = new PrintStream(System.out, true, "UTF-8");
    for (var attempt : JacksonMapper.INSTANCE.readValue(System.in, Attempt[].class)) {
      try {
        int id = client(attempt).register(attempt.subject, new AvroSchema(attempt.schema));
        out.println(client(attempt).getSchemaById(id).canonicalString());
      } catch (RestClientException refusal) {
        out.println(refusal.getStatus());
      }
    }
  }
}
