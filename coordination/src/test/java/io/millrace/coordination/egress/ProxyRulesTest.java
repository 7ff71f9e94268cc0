package io.millrace.coordination.egress;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProxyRulesTest {
    private static Map<String, String> pairs(String text) {
        return Stream.of(text.split(";"))
                .map(pair -> pair.strip().split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " | ", textBlock = """
            HTTPS_PROXY=http://p:1 | https://a.invalid | p:1
            HTTPS_PROXY=http://p:1/; https_proxy=q:2 | https://a.invalid | q:2
            HTTPS_PROXY=http://p:1 | http://a.invalid | none
            HTTP_PROXY=http://p:1 | https://a.invalid | none
            http_proxy=http://u:s@p | http://a.invalid | p:80
            HTTPS_PROXY=socks5://p:1 | https://a.invalid | none
            HTTPS_PROXY=p:1; https.proxyHost=q; https.proxyPort=2; NO_PROXY=* | https://a.invalid | q:2
            https.proxyHost=q; http.nonProxyHosts=b|*.invalid | https://a.invalid | none
            http_proxy=p:1; NO_PROXY=x, .svc | http://minio.ns.svc:9000 | none
            http_proxy=p:1; no_proxy=A.invalid | http://b.a.invalid | none
            http_proxy=p:1; no_proxy=.a.invalid | http://a.invalid | none
            http_proxy=p:1; no_proxy=a.invalid, | http://ba.invalid | p:1
            http_proxy=p:1; no_proxy=* | http://192.0.2.1 | none
            http_proxy=p:1; no_proxy=192.0.2.0/25 | http://192.0.2.127 | none
            http_proxy=p:1; no_proxy=192.0.2.0/25,2.128 | http://192.0.2.128 | p:1
            http_proxy=p:1; no_proxy=2001:db8::1 | http://[2001:db8::1] | none
            http_proxy=p:1 | http://localhost:1 | none
            http_proxy=p:1 | http://[::1] | none
            http.proxyHost=p | http://127.0.0.2 | none
            """)
    void choosesTheProxy(String given, String url, String expected) {
        Map<String, String> values = pairs(given);
        Proxy chosen = new ProxyRules(values::get, values::get).select(URI.create(url)).getFirst();
        assertThat(chosen.address() instanceof InetSocketAddress at ? at.getHostString() + ":" + at.getPort() : "none")
                .isEqualTo(expected);
    }

    @Test
    void onlyARequestThroughTheProxyHasItsLogin() {
        ProxyRules rules = new ProxyRules(_ -> null, pairs("http_proxy=http://u:a%40+b@p:1")::get);
        assertThat(rules.loginFor(URI.create("http://a.invalid"))).contains("u:a@+b");
        assertThat(rules.withLogin(HttpRequest.newBuilder(URI.create("http://localhost")).build()).headers().map())
                .isEmpty();
    }
}
