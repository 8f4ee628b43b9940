import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.avro.AvroSchema;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.CachedSchemaRegistryClient;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.SchemaRegistryClient;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.RestService;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.entities.*;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.exceptions.RestClientException;
import org.apache.flink.avro.shaded.org.apache.avro.generic.GenericData;
import org.apache.flink.formats.avro.registry.confluent.ConfluentRegistryAvroDeserializationSchema;
import org.apache.flink.formats.avro.registry.confluent.ConfluentRegistryAvroSerializationSchema;

/** Confluent's Java client 7.5.3, as Flink's jar has it, against an empty registry: `Client.java URL [ID:SECRET]`. */
public class Client {
  static final String SUBJECT = "orders-value";
  static final AvroSchema V1 = record("Order", "");
  static final AvroSchema V2 = record("Order", ",{\"name\":\"note\",\"type\":\"string\",\"default\":\"ü\"}");
  static final AvroSchema INCOMPATIBLE = record("Order", ",{\"name\":\"count\",\"type\":\"int\"}");
  static final Map<String, Object> settings = new HashMap<>();
  static String url;
  static int failed;
  /** The id of V1. A registry over a table takes its first id from the clock. */
  static int firstId;

  public static void main(String[] words) {
    url = words[0];
    if (words.length > 1) {
      settings.putAll(basic(words[1]));
    }
    schemas();
    configuration();
    contracts();
    deletes();
    if (words.length > 1) {
      credentials(words[1]);
    }
    System.out.println("failed: " + failed);
    System.exit(Math.min(failed, 1));
  }

  static void schemas() {
    check("register", true, () -> (firstId = client().register(SUBJECT, V1)) > 0);
    check("register normalized", firstId + 1, () -> client().registerWithResponse(SUBJECT, V2, true).getId());
    check("by id", V1, () -> client().getSchemaById(firstId));
    check("by subject and id", V1, () -> client().getSchemaBySubjectAndId(SUBJECT, firstId));
    check("id of a schema", firstId, () -> client().getId(SUBJECT, V1));
    check("version of a schema", 2, () -> client().getVersion(SUBJECT, V2, true));
    check("latest", 2, () -> client().getLatestSchemaMetadata(SUBJECT).getVersion());
    check("versions", List.of(1, 2), () -> client().getAllVersions(SUBJECT));
    check("subjects of an id", List.of(SUBJECT), () -> client().getAllSubjectsById(firstId));
    check("subjects with a prefix", List.of(SUBJECT), () -> client().getAllSubjectsByPrefix("ord"));
    check("schemas", 2, () -> client().getSchemas("orders", false, false).size());
    check("compatibility", false, () -> client().testCompatibility(SUBJECT, INCOMPATIBLE));
    check("its reason", true, () -> client().testCompatibilityVerbose(SUBJECT, INCOMPATIBLE).toString().contains("READER_FIELD_MISSING"));
    check("incompatible", "status 409", () -> client().register(SUBJECT, INCOMPATIBLE));
    check("unknown id", "status 404", () -> client().getSchemaById(999));
    check("odd name", List.of(1), () -> client().register("a/b +%", V1) == firstId ? client().getAllVersions("a/b +%") : null);
    check("context", V2, () -> client().getSchemaBySubjectAndId(":.eu:x", client().register(":.eu:x", V2)));
    check("context in the URL", List.of(1), () -> new CachedSchemaRegistryClient(url + "/contexts/.eu", 10, settings).getAllVersions("x"));
    check("Protobuf", firstId + 2, () -> rest().registerSchema("syntax = \"proto3\"; message M {}", "PROTOBUF", List.of(), "proto").getId());
    check("highest id", firstId + 2, () -> rest().getId(firstId, true).getMaxId());
    check("Flink's format", "{\"id\": 7, \"note\": \"ü\"}", () -> {
      var order = new GenericData.Record(V1.rawSchema());
      order.put("id", 7L);
      var message = ConfluentRegistryAvroSerializationSchema.forGeneric("flink-value", V1.rawSchema(), url, settings).serialize(order);
      return ConfluentRegistryAvroDeserializationSchema.forGeneric(V2.rawSchema(), url, settings).deserialize(message);
    });
  }

  static void configuration() {
    check("set a level", "FULL", () -> client().updateCompatibility(SUBJECT, "FULL"));
    check("level", "FULL", () -> client().getCompatibility(SUBJECT));
    check("level of the registry", "BACKWARD", () -> client().getCompatibility(null));
    check("set a mode", "IMPORT", () -> client().setMode("IMPORT", "imported"));
    check("import", 5000, () -> client().register("imported", record("Imported", ""), 7, 5000));
    check("delete a mode", "status 404", () -> {
      client().deleteMode("imported");
      return client().getMode("imported");
    });
  }

  static void contracts() {
    check("references", true, () -> {
      var holder = client().parseSchema("AVRO", "{\"type\":\"array\",\"items\":\"Order\"}", List.of(new SchemaReference("Order", SUBJECT, 1)));
      return rest().getReferencedBy(SUBJECT, 1).isEmpty() && List.of(client().register("holder", holder.get())).equals(rest().getReferencedBy(SUBJECT, 1));
    });
    check("metadata", 1, () -> {
      client().register("owned", V1.copy(new Metadata(Map.of("Order.id", Set.of("PII")), Map.of("owner", "a b&c"), null), null));
      return client().getLatestWithMetadata("owned", Map.of("owner", "a b&c"), false).getVersion();
    });
    check("rules", "size(message) > 0", () -> {
      var rule = new Rule("r", null, RuleKind.CONDITION, RuleMode.WRITE, "CEL", null, null, "size(message) > 0", null, null, false);
      int id = client().register("ruled", V1.copy(null, new RuleSet(null, List.of(rule))));
      return client().getSchemaById(id).ruleSet().getDomainRules().get(0).getExpr();
    });
  }

  static void deletes() {
    check("delete a version", 2, () -> client().deleteSchemaVersion(SUBJECT, "2"));
    check("delete it permanently", 2, () -> client().deleteSchemaVersion(SUBJECT, "2", true));
    check("delete a subject", List.of(1), () -> client().deleteSubject("owned"));
    check("delete it permanently", List.of(1), () -> client().deleteSubject("owned", true));
  }

  static void credentials(String userInfo) {
    var bearer = Map.of("bearer.auth.credentials.source", "STATIC_TOKEN", "bearer.auth.token", "rk_" + userInfo.replace(':', '_'));
    var inUrl = url.replace("//", "//" + userInfo + "@");
    check("no credentials", "status 401", () -> new CachedSchemaRegistryClient(url, 10).getAllSubjects());
    check("wrong credentials", "status 401", () -> new CachedSchemaRegistryClient(url, 10, basic("a:b")).register(SUBJECT, V1));
    check("bearer", V1, () -> new CachedSchemaRegistryClient(url, 10, bearer).getSchemaById(firstId));
    check("in the URL", V1, () -> new CachedSchemaRegistryClient(inUrl, 10, Map.of("basic.auth.credentials.source", "URL")).getSchemaById(firstId));
  }

  static Map<String, String> basic(String userInfo) {
    return Map.of("basic.auth.credentials.source", "USER_INFO", "basic.auth.user.info", userInfo);
  }

  /** Each call gets a new client, so that no answer comes from a cache. */
  static SchemaRegistryClient client() {
    return new CachedSchemaRegistryClient(url, 10, settings);
  }

  static RestService rest() {
    var rest = new RestService(url);
    rest.configure(settings);
    return rest;
  }

  static AvroSchema record(String name, String moreFields) {
    return new AvroSchema("{\"type\":\"record\",\"name\":\"" + name + "\",\"fields\":[{\"name\":\"id\",\"type\":\"long\"}" + moreFields + "]}");
  }

  static void check(String name, Object expected, Callable<Object> call) {
    String found;
    try {
      found = String.valueOf(call.call());
    } catch (RestClientException refusal) {
      found = "status " + refusal.getStatus();
    } catch (Exception error) {
      found = error.toString();
    }
    boolean isRight = found.equals(String.valueOf(expected));
    failed += isRight ? 0 : 1;
    System.out.println(isRight ? "ok " + name : "FAILED " + name + ": " + found + " instead of " + expected);
  }
}
