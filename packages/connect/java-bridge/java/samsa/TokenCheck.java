package samsa;

import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.PreMatching;
import jakarta.ws.rs.core.Response;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Map;
import org.apache.kafka.connect.rest.ConnectRestExtension;
import org.apache.kafka.connect.rest.ConnectRestExtensionContext;

/**
 * Rejects every request to the REST API that does not come from this process's Samsa worker, and
 * adds the routes of Tasks.
 */
public final class TokenCheck implements ConnectRestExtension {
    static volatile String token;

    @PreMatching
    public static final class Filter implements ContainerRequestFilter {
        @Override
        public void filter(ContainerRequestContext request) {
            String given = String.valueOf(request.getHeaderString("Authorization"));
            if (!MessageDigest.isEqual(bytes("Bearer " + token), bytes(given)))
                request.abortWith(Response.status(Response.Status.UNAUTHORIZED).build());
        }

        private static byte[] bytes(String text) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
    }

    @Override
    public void register(ConnectRestExtensionContext context) {
        context.configurable().register(new Filter());
        context.configurable().register(Tasks.class);
    }

    @Override
    public void configure(Map<String, ?> settings) {}

    @Override
    public void close() {}

    @Override
    public String version() {
        return "0";
    }
}
