package samsa;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import jakarta.ws.rs.core.HttpHeaders;
import java.util.Map;
import javax.crypto.SecretKey;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.runtime.rest.RestClient;
import org.apache.kafka.connect.runtime.rest.errors.ConnectRestException;

/** Each Java worker listens only on loopback, so Samsa carries the requests between them. */
final class Peers extends RestClient {
    Peers(AbstractConfig config) {
        super(config);
    }

    @Override
    public void httpRequest(String url, String method, HttpHeaders headers, Object body,
            SecretKey key, String algorithm) {
        httpRequest(url, method, headers, body, new TypeReference<Void>() {});
    }

    @Override
    public <T> HttpResponse<T> httpRequest(String url, String method, HttpHeaders headers,
            Object body, TypeReference<T> type, SecretKey key, String algorithm) {
        return httpRequest(url, method, headers, body, type);
    }

    @Override
    public <T> HttpResponse<T> httpRequest(String url, String method, HttpHeaders headers,
            Object body, TypeReference<T> type) {
        try {
            String sent = body == null ? "" : Host.JSON.writeValueAsString(body);
            JsonNode reply = Host.call("peer", Map.of("url", url, "method", method, "body", sent));
            int status = reply.get("status").asInt();
            String text = reply.get("body").asText();
            if (status >= 300) {
                String message = Host.JSON.readTree(text).path("message").asText();
                throw new ConnectRestException(status, status, message);
            }
            T value = text.isEmpty() ? null : Host.JSON.readValue(text, type);
            return new HttpResponse<>(status, Map.of(), value);
        } catch (JsonProcessingException error) {
            throw new ConnectRestException(500, "Cannot read the response of " + url, error);
        }
    }
}
