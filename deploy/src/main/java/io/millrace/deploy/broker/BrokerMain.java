package io.millrace.deploy.broker;

import io.millrace.api.terminal.UsageException;
import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.Tool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace broker}: one Kafka broker in the foreground until it is told to end. */
@Command(name = "millrace broker", header = "One Kafka broker, for trying things out.", description = """
        A real Apache Kafka broker in KRaft mode with one replica of everything, in the
        foreground until Ctrl-C. It prints 'broker: ready on HOST:PORT' when clients
        can connect. Topics are created automatically on first use only with --set
        auto.create.topics.enable=true. Its data stays in DIR: started again there, it
        has the same topics.
        """, footer = """

        Example
          ./millrace broker --port 9092 --set group.consumer.session.timeout.ms=6000""")
public final class BrokerMain {
    /** The start of the line that the broker prints once it serves clients. */
    public static final String READY = "broker: ready on ";

    @Option(names = "--port", paramLabel = "P", description = "for clients")
    @Within(least = 1, most = 65_535)
    private int port = 9092;
    @Option(names = "--controller-port", paramLabel = "P", description = "for the KRaft controller (port + 1)")
    @Within(least = 1, most = 65_535)
    private @Nullable Integer givenControllerPort;
    @Option(names = "--host", paramLabel = "ADDRESS", description = "to listen on")
    private String host = "127.0.0.1";
    @Option(names = "--dir", paramLabel = "DIR", description = "data")
    private Path dir = Path.of("millrace-data", "kafka");
    @Option(names = "--set", paramLabel = "name=value", description = "any Kafka broker setting; may be repeated")
    private List<String> settings = new ArrayList<>();

    public static void main(String[] args) {
        Tool.exit(new BrokerMain(), args, BrokerMain::run);
    }

    private int run() throws IOException, InterruptedException {
        int controllerPort = Objects.requireNonNullElse(givenControllerPort, port == 65_535 ? port - 1 : port + 1);
        if (port == controllerPort) {
            throw new UsageException("--port and --controller-port must differ");
        }
        Map<String, String> extra = new LinkedHashMap<>();
        for (String setting : settings) {
            int equals = setting.indexOf('=');
            if (equals < 1) {
                throw new UsageException("--set expects a Kafka setting as name=value, not '" + setting + "'");
            }
            extra.put(setting.substring(0, equals), setting.substring(equals + 1));
        }
        Path directory = dir.toAbsolutePath();
        Broker broker = Broker
                .start(new BrokerSettings(host, port, controllerPort, directory, extra));
        Runtime.getRuntime().addShutdownHook(new Thread(broker::close, "broker-close"));
        System.out.println(READY + broker.bootstrap() + ", data in " + directory);
        broker.awaitEnd();
        return Tool.OK;
    }
}
