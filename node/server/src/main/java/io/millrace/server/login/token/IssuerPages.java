package io.millrace.server.login.token;

import io.millrace.coordination.tls.TlsSettings;
import io.millrace.server.outbound.RareRequests;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Reads an issuer's discovery document and keys. Any thread. */
public interface IssuerPages {
    String read(URI address) throws IOException, InterruptedException;

    static IssuerPages overHttp(TlsSettings tls) {
        RareRequests requests = new RareRequests(tls);
        return address -> {
            HttpResponse<String> answer = requests.send(HttpRequest.newBuilder(address).build(), Duration.ofSeconds(3),
                    Duration.ofSeconds(5));
            if (answer.statusCode() != 200) {
                throw new IOException(address + " answers with status " + answer.statusCode());
            }
            return answer.body();
        };
    }
}
