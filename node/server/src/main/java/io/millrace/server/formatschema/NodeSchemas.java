package io.millrace.server.formatschema;

import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.outbound.RareRequests;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.RegisteredSchema;
import io.millrace.values.text.SchemaId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** The registries and schema files of one node. Any thread. */
public final class NodeSchemas implements ExternalSchemas {
    private static final FormatSetting URL = FormatSetting.FORMAT_AVRO_SCHEMA_REGISTRY_URL;
    private static final int MAX_FILE_BYTES = 4 << 20;

    private final Supplier<NodeConfig> config;
    private final RareRequests http;
    private final BearerTokens tokens;
    private final Registries registries;
    private final AtomicLong generation;
    private final boolean mayWait;

    public NodeSchemas(Supplier<NodeConfig> config) {
        this(config, new RareRequests(config.get().tls().client()));
    }

    private NodeSchemas(Supplier<NodeConfig> config, RareRequests http) {
        this(config, http, new BearerTokens(() -> config.get().registryLogins(), http), new Registries(),
                new AtomicLong(), true);
    }

    private NodeSchemas(Supplier<NodeConfig> config, RareRequests http, BearerTokens tokens, Registries registries,
            AtomicLong generation,
            boolean mayWait) {
        this.config = config;
        this.http = http;
        this.tokens = tokens;
        this.registries = registries;
        this.generation = generation;
        this.mayWait = mayWait;
    }

    @Override
    public ExternalSchemas withoutWaiting() {
        return new NodeSchemas(config, http, tokens, registries, generation, false);
    }

    @Override
    public long generation() {
        return generation.get();
    }

    /** Makes the Kafka tables of this node read their schema files again. */
    public void dropCache() {
        generation.incrementAndGet();
    }

    @Override
    public Registry registry(FormatSettings settings) {
        RegistryLimits limits = RegistryLimits.of(settings);
        var _ = address(settings);
        return new Registry() {
            @Override
            public RegisteredSchema fetch(SchemaId id) {
                RegistryAddress address;
                try {
                    address = address(settings);
                } catch (UserException e) {
                    // A reload has made the profile's URL invalid. That is not the fault of a message.
                    throw new DecoderUnavailableException(String.valueOf(e.getMessage()), e);
                }
                return registries.fetch(new RegistryApi(http, address, limits, tokens), id, mayWait);
            }

            @Override
            public OptionalInt latestId(String subject) {
                return Registries.latestId(new RegistryApi(http, address(settings), limits, tokens), subject);
            }

            @Override
            public int register(String subject, String type, String text) {
                return registries.register(new RegistryApi(http, address(settings), limits, tokens), subject, type,
                        text);
            }
        };
    }

    /** The default profile is read each time, so that running tables get a new password. */
    private RegistryAddress address(FormatSettings settings) {
        String own = settings.text(URL);
        return RegistryAddress.parse(own.isEmpty() ? config.get().profile().text(URL) : own);
    }

    @Override
    public String readFile(String path) {
        Path directory = config.get().formatSchemaPath();
        String named = "The schema file " + path;
        try {
            Path file = directory.resolve(path).normalize();
            if (!file.startsWith(directory)) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        named + " is outside format_schema_path (" + directory + ")");
            }
            if (!Files.isRegularFile(file)) {
                throw new UserException(ErrorCode.FILE_DOESNT_EXIST,
                        named + " does not exist in format_schema_path (" + directory + ")");
            }
            if (Files.size(file) > MAX_FILE_BYTES) {
                throw new UserException(ErrorCode.CANNOT_OPEN_FILE,
                        named + " has more than " + MAX_FILE_BYTES + " bytes");
            }
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException | InvalidPathException e) {
            throw new UserException(ErrorCode.CANNOT_OPEN_FILE, named + " cannot be read: " + e.getMessage(), e);
        }
    }
}
