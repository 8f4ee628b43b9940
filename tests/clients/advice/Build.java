// Builds Application.java with the class that Avro generates: Build.java SOURCE. A line of stdin has a folder, a string type and a class path.
import java.io.File;
import java.util.Scanner;
import javax.tools.ToolProvider;
import org.apache.avro.Schema;
import org.apache.avro.compiler.specific.SpecificCompiler;
import org.apache.avro.generic.GenericData.StringType;

public class Build {
  public static void main(String[] args) throws Exception {
    for (var lines = new Scanner(System.in); lines.hasNextLine();) {
      String[] words = lines.nextLine().split("\t");
      String folder = words[0];

      var generator = new SpecificCompiler(new Schema.Parser().parse(new File(folder, "paid.avsc")));
      generator.setStringType(StringType.valueOf(words[1]));
      generator.compileToDestination(null, new File(folder));

      var compiler = ToolProvider.getSystemJavaCompiler();
      System.out.println(compiler.run(null, null, null, "-proc:none", "-cp", words[2], "-d", folder, folder + "/firm/Paid.java", args[0]));
    }
  }
}
