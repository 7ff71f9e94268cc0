package io.millrace.server.console;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.millrace.coordination.tls.TlsException;
import io.millrace.server.login.token.CodeFlow;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the console's {@code node/sign-on.js} asks of the node. It may wait for the issuer. Thread-safe. */
final class SignOnSteps {
    /** A form with the code and what belongs to it. No foreign page can send a header. */
    private static final String GRANT = "X-Millrace-Grant";
    /** Limits concurrent requests: anybody can send one, and each makes the node call the issuer. */
    private static final int MAX_AT_ONCE = 8;

    private final CodeFlow flow;
    private final Semaphore turns = new Semaphore(MAX_AT_ONCE);

    SignOnSteps(CodeFlow flow) {
        this.flow = flow;
    }

    ConsoleAnswer answer(String step, UnaryOperator<String> header) {
        if (step.equals("offered")) {
            return ConsoleAnswer.json(String.valueOf(flow.isOffered()));
        }
        if (!turns.tryAcquire()) {
            return ConsoleAnswer.text(429, "Too many are signing on at once. Please try again.");
        }
        try {
            return switch (step) {
                case "issuer" -> issuer();
                case "token" -> token(header.apply(GRANT));
                default -> ConsoleAnswer.text(404, "Single sign-on has no such step.");
            };
        } catch (UserException e) {
            return ConsoleAnswer.text(403, String.valueOf(e.getMessage()));
        } catch (IllegalArgumentException e) {
            return ConsoleAnswer.text(400, "The header " + GRANT + " cannot be read: " + e.getMessage());
        } catch (IOException | TlsException e) {
            return ConsoleAnswer.text(502,
                    "The node cannot use the issuer: " + Objects.requireNonNullElse(e.getMessage(), "no connection"));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return ConsoleAnswer.text(503, "The node is stopping.");
        } finally {
            turns.release();
        }
    }

    private ConsoleAnswer issuer() throws IOException, InterruptedException {
        CodeFlow.Start start = flow.start();
        return ConsoleAnswer.json(JsonNodeFactory.instance.objectNode()
                .put("endpoint", start.endpoint().toString())
                .put("clientId", start.clientId())
                .put("scope", start.scope())
                .toString());
    }

    private ConsoleAnswer token(String form) throws IOException, InterruptedException {
        String token = flow.redeem(field(form, "code"), field(form, "code_verifier"), field(form, "redirect_uri"),
                field(form, "nonce"));
        return ConsoleAnswer.json(JsonNodeFactory.instance.objectNode().put("token", token).toString());
    }

    private static String field(String form, String name) {
        Matcher field = Pattern.compile("(?:^|&)" + name + "=([^&]+)").matcher(form);
        if (!field.find()) {
            throw new IllegalArgumentException("it has no " + name);
        }
        return URLDecoder.decode(field.group(1), StandardCharsets.UTF_8);
    }
}
