import java.util.Map;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/** Like some hosted services, rejects a segment size: for topics with "hosted" in their names. */
public class HostedPolicy implements CreateTopicPolicy {
  public void validate(RequestMetadata request) {
    if (request.topic().contains("hosted") && request.configs().containsKey("segment.bytes"))
      throw new PolicyViolationException("segment.bytes cannot be set");
  }

  public void configure(Map<String, ?> configs) {}

  public void close() {}
}
