import java.io.File;
import java.util.Arrays;
import org.apache.nifi.stateless.config.ParameterOverride;
import org.apache.nifi.stateless.config.PropertiesFileEngineConfigurationParser;
import org.apache.nifi.stateless.config.PropertiesFileFlowDefinitionParser;
import org.apache.nifi.stateless.flow.StandardStatelessDataflowFactory;

/** RunFlow ENGINE.properties FLOW.properties NAME=VALUE…: runs a flow in NiFi's stateless engine. */
public class RunFlow {
  public static void main(String[] args) throws Exception {
    Thread.currentThread().setUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      System.exit(1);
    });
    var engine = new PropertiesFileEngineConfigurationParser().parseEngineConfiguration(new File(args[0]));
    var parameters = Arrays.stream(args).skip(2)
        .map(argument -> argument.split("=", 2))
        .map(pair -> new ParameterOverride(pair[0], pair[1]))
        .toList();
    var definition = new PropertiesFileFlowDefinitionParser().parseFlowDefinition(new File(args[1]), engine, parameters);
    var flow = new StandardStatelessDataflowFactory().createDataflow(engine, definition, ClassLoader.getSystemClassLoader());
    flow.initialize(() -> true);
    var validation = flow.performValidation();
    if (!validation.isValid()) throw new IllegalStateException(validation.toString());
    while (true) {
      var result = flow.trigger().getResult();
      if (result.isSuccessful()) result.acknowledge();
      else result.getFailureCause().ifPresent(Throwable::printStackTrace);
      Thread.sleep(100);
    }
  }
}
