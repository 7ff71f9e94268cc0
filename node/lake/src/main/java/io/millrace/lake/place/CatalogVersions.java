package io.millrace.lake.place;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.lake.api.LakeAccess;
import io.millrace.lake.api.LakePlace;
import io.millrace.storage.s3.S3Address;
import io.millrace.storage.s3.S3Encryption;
import io.millrace.storage.s3.S3Login;
import io.millrace.values.error.UserException;
import java.net.URI;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.PartitionSpecParser;
import org.apache.iceberg.SchemaParser;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.UpdateRequirements;
import org.apache.iceberg.rest.requests.UpdateTableRequest;
import org.apache.iceberg.rest.requests.UpdateTableRequestParser;
import org.jspecify.annotations.Nullable;

/** Versions in a REST catalog. It takes a commit only if the table's id, and its newest snapshot or schema, are still the base's. */
final class CatalogVersions implements TableVersions {
    private static final int BAD_REQUEST = 400;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    /** Some catalogs encode their prefix, and others do not. */
    private static final Pattern NOT_IN_PATH = Pattern.compile("[^\\w.~!$&'()*+,;=:@/%-]|%(?!\\p{XDigit}{2})");

    /**
     * What the catalog says about itself.
     *
     * @param namespaces the URL of all of them
     */
    private record Config(URI namespaces, Map<String, String> properties) {}

    private record Loaded(String location, BucketAccess buckets) {}

    /** Whether the catalog is asked for keys. The first answer, which has the table's location, decides it. */
    private enum Vending {
        UNDECIDED, ON, OFF
    }

    private final LakePlace.InCatalog place;
    private final LakeAccess access;
    private final CatalogRequests requests;
    private @Nullable Config config;
    private @Nullable Loaded loaded;
    private @Nullable LakeFiles files;
    private Vending vending = Vending.UNDECIDED;

    CatalogVersions(LakePlace.InCatalog place, LakeAccess access) {
        this.place = place;
        this.access = access;
        this.requests = new CatalogRequests(place, access);
    }

    @Override
    public String name() {
        return String.join(".", place.namespace()) + "." + place.table();
    }

    private Config config() {
        if (config == null) {
            String query = place.warehouse().isEmpty() ? ""
                    : "?warehouse=" + CatalogRequests.encoded(place.warehouse());
            JsonNode answer = requests.json(requests.get(CatalogRequests.below(place.url(), "config" + query)),
                    "read the configuration");
            Map<String, String> properties = new HashMap<>();
            putAll(answer.path("defaults"), properties);
            putAll(answer.path("overrides"), properties);
            URI url = URI.create(answer.path("overrides").path("uri").asText(place.url().toString()));
            String prefix = NOT_IN_PATH.matcher(properties.getOrDefault("prefix", ""))
                    .replaceAll(found -> CatalogRequests.encoded(found.group()));
            config = new Config(CatalogRequests.below(url, (prefix.isEmpty() ? "" : prefix + "/") + "namespaces"),
                    properties);
        }
        return config;
    }

    private static void putAll(JsonNode object, Map<String, String> to) {
        object.properties()
                .stream()
                .filter(entry -> !entry.getValue().isNull())
                .forEach(entry -> to.put(entry.getKey(), entry.getValue().asText()));
    }

    private URI namespaceUrl() {
        String separator = config().properties().getOrDefault("namespace-separator", "%1F");
        return URI.create(config().namespaces() + "/"
                + place.namespace().stream().map(CatalogRequests::encoded).collect(Collectors.joining(separator)));
    }

    private URI tablesUrl() {
        return URI.create(namespaceUrl() + "/tables");
    }

    private URI tableUrl() {
        return URI.create(tablesUrl() + "/" + CatalogRequests.encoded(place.table()));
    }

    @Override
    public Optional<TableMetadata> current() {
        Optional<TableMetadata> table = load(
                vending == Vending.ON ? requests.getWithKeys(tableUrl()) : requests.get(tableUrl()));
        if (table.isEmpty() || vending != Vending.UNDECIDED) {
            return table;
        }
        LakeLocation folder = LakeLocation.parse(table.get().location());
        if (!folder.bucket().isEmpty()
                && !access.hasKeysFor(Objects.requireNonNull(loaded).buckets().addressOf(folder))) {
            CatalogRequests.Answer answer = requests.getWithKeys(tableUrl());
            // Polaris refuses the request if it has no keys to give out. Then those of the node may do.
            if (answer.status() != BAD_REQUEST && answer.status() != FORBIDDEN) {
                table = load(answer);
                vending = Vending.ON;
                return table;
            }
        }
        vending = Vending.OFF;
        return table;
    }

    private Optional<TableMetadata> load(CatalogRequests.Answer answer) {
        if (answer.status() == NOT_FOUND) {
            return Optional.empty();
        }
        JsonNode table = requests.json(answer, "read the table " + name());
        TableMetadata metadata = TableMetadataParser.fromJson(table.path("metadata-location").textValue(),
                table.path("metadata"));
        loaded = new Loaded(metadata.location(), bucketsOf(table, metadata.location()));
        return Optional.of(metadata);
    }

    /** Of the credentials whose prefix has the table, the longest prefix counts. */
    private BucketAccess bucketsOf(JsonNode table, String location) {
        Map<String, String> properties = new HashMap<>(config().properties());
        putAll(table.path("config"), properties);
        table.path("storage-credentials")
                .valueStream()
                .filter(each -> (location + "/").startsWith(each.path("prefix").asText()))
                .max(Comparator.comparingInt(each -> each.path("prefix").asText().length()))
                .ifPresent(each -> putAll(each.path("config"), properties));
        Function<String, Optional<String>> property = name -> Optional.ofNullable(properties.get(name))
                .filter(value -> !value.isEmpty());
        Optional<S3Login.Keys> keys = property.apply("s3.access-key-id")
                .flatMap(id -> property.apply("s3.secret-access-key")
                        .map(secret -> new S3Login.Keys(id, secret, property.apply("s3.session-token").orElse(""))));
        return new BucketAccess(
                place.storage().map(S3Address::endpoint).or(() -> property.apply("s3.endpoint").map(URI::create)),
                place.storage().filter(S3Address::isVirtualHosted).isPresent(), keys,
                property.apply("client.region").or(() -> property.apply("s3.region")),
                encryption(property.apply("s3.sse.type").orElse("none"), property.apply("s3.sse.key")));
    }

    private static S3Encryption encryption(String type, Optional<String> key) {
        Function<String, S3Encryption> withKms = kind -> S3Encryption.of(key
                .map(id -> Map.of(S3Encryption.HEADER, kind, S3Encryption.KMS_KEY_HEADER, id))
                .orElse(Map.of(S3Encryption.HEADER, kind)));
        return switch (type.toLowerCase(Locale.ROOT)) {
            case "none" -> S3Encryption.DEFAULT;
            case "s3" -> S3Encryption.of(Map.of(S3Encryption.HEADER, "AES256"));
            case "kms" -> withKms.apply(S3Encryption.KMS);
            case "dsse-kms" -> withKms.apply(S3Encryption.KMS + ":dsse");
            default -> S3Encryption.unsupported("The catalog's s3.sse.type '" + type + "'");
        };
    }

    @Override
    public void create(org.apache.iceberg.Schema schema, PartitionSpec spec, Map<String, String> properties) {
        ObjectNode table = JsonNodeFactory.instance.objectNode().put("name", place.table());
        table.putRawValue("schema", new RawValue(SchemaParser.toJson(schema)));
        table.putRawValue("partition-spec", new RawValue(PartitionSpecParser.toJson(spec)));
        properties.forEach(table.putObject("properties")::put);
        if (requests.get(namespaceUrl()).status() == NOT_FOUND) {
            createNamespace();
        }
        requireMade(requests.post(tablesUrl(), table.toString()), "create the table " + name());
    }

    /** Some catalogs need the outer ones first, and others refuse them, so only the last answer counts. */
    private void createNamespace() {
        for (int depth = 1; depth <= place.namespace().size(); depth++) {
            ObjectNode namespace = JsonNodeFactory.instance.objectNode();
            place.namespace().subList(0, depth).forEach(namespace.putArray("namespace")::add);
            namespace.putObject("properties");
            CatalogRequests.Answer answer = requests.post(config().namespaces(), namespace.toString());
            if (depth == place.namespace().size()) {
                requireMade(answer, "create the namespace of " + name());
            }
        }
    }

    private void requireMade(CatalogRequests.Answer answer, String action) {
        if (!answer.isSuccess() && answer.status() != CONFLICT) {
            throw requests.refusal(answer, action);
        }
    }

    @Override
    public boolean commit(TableMetadata base, TableMetadata next) {
        CatalogRequests.Answer answer = requests.post(tableUrl(), UpdateTableRequestParser
                .toJson(new UpdateTableRequest(UpdateRequirements.forUpdateTable(base, next.changes()),
                        next.changes())));
        if (answer.isSuccess() || answer.status() == CONFLICT) {
            return answer.isSuccess();
        }
        UserException refusal = requests.refusal(answer, "commit to the table " + name());
        throw answer.status() >= 500 || answer.status() == 408
                ? new UnknownOutcomeException(String.valueOf(refusal.getMessage()))
                : refusal;
    }

    @Override
    public LakeFiles openFiles() {
        Loaded table = Objects.requireNonNull(loaded);
        if (files == null || !files.isAt(table.location()) || !files.uses(table.buckets())) {
            try (LakeFiles _ = files) {
                files = null;
            }
            files = new LakeFiles(access, table.location(), table.buckets());
        }
        return files;
    }

    /** The catalog writes and deletes the versions. */
    @Override
    public void tidy() {}

    @Override
    public void close() {
        try (requests; LakeFiles _ = files) {
            files = null;
        }
    }
}
