import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;

/** Runs each argument as a statement of Flink SQL, in this process, and waits for its end. */
public class Sql {
  public static void main(String[] statements) throws Exception {
    var settings = EnvironmentSettings.inStreamingMode();
    settings.getConfiguration().setString("parallelism.default", "1");
    for (var key : new String[] {"rest.address", "rest.bind-address", "jobmanager.bind-host", "taskmanager.bind-host", "taskmanager.host"}) {
      settings.getConfiguration().setString(key, "127.0.0.1");
    }
    var tables = TableEnvironment.create(settings);
    for (var statement : statements) {
      tables.executeSql(statement).await();
    }
    System.exit(0);
  }
}
