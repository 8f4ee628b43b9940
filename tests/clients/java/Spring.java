// A Spring Boot application that sends an order and receives it. Its settings are in application.yaml.  java -cp JARS Spring.java
import java.util.concurrent.*;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.generic.*;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

@EnableAutoConfiguration
public class Spring {
  static final CompletableFuture<GenericRecord> RECEIVED = new CompletableFuture<>();

  @KafkaListener(topics = "orders")
  public void receive(ConsumerRecord<String, GenericRecord> record) { RECEIVED.complete(record.value()); }

  @SuppressWarnings("unchecked")
  public static void main(String[] arguments) throws Exception {
    var schema = SchemaBuilder.record("shop.Order").fields().requiredLong("id").endRecord();
    try (var context = SpringApplication.run(Spring.class, arguments)) {
      KafkaTemplate<String, GenericRecord> template = context.getBean(KafkaTemplate.class);
      template.send("orders", new GenericRecordBuilder(schema).set("id", 7L).build()).get();
      System.out.println("received " + RECEIVED.get(300, TimeUnit.SECONDS));
    }
  }
}
