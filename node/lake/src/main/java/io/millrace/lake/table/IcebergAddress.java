package io.millrace.lake.table;

import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.table.iceberg.IcebergArguments;
import io.millrace.database.table.iceberg.IcebergSetting;
import io.millrace.database.table.s3.S3Place;
import io.millrace.lake.api.CatalogLogin;
import io.millrace.lake.api.LakePlace;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.storage.s3.S3Address;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Where an Iceberg table is, and who logs in there. Throws a UserException for what is wrong, and never quotes a secret. Pure. */
final class IcebergAddress {
    private static final Duration CATALOG_TIMEOUT = Duration.ofSeconds(30);

    private final IcebergArguments arguments;
    private final Map<String, String> keys;

    /** @param storage with an Iceberg engine */
    IcebergAddress(DdlStatement.Storage storage, Map<String, NamedCollection> collections) {
        this.arguments = new IcebergArguments(storage, collections);
        this.keys = arguments.keys();
    }

    boolean isLocal() {
        return arguments.isLocal();
    }

    boolean hasCatalog() {
        return arguments.hasCatalog();
    }

    int formatVersion(boolean isKeyed) {
        String version = IcebergSetting.ICEBERG_FORMAT_VERSION.in(keys);
        if (!version.matches(isKeyed ? "[23]" : "2")) {
            throw arguments
                    .unsupported("Only iceberg_format_version = 2 is written, and for a table with ORDER BY also 3");
        }
        return Integer.parseInt(version);
    }

    /** Only for IcebergS3. */
    S3Place bucket() {
        return S3Place.of(keys);
    }

    /**
     * Only for IcebergS3. Whether its credentials may be used for a folder that a catalog or the table's metadata has named: the table's
     * own ones on the same server, and those of a collection below that one's URL.
     */
    boolean hasCredentialsFor(S3Address folder, Function<String, S3Address> addresses) {
        return arguments.urlOfSharedCredentials()
                .map(url -> addresses.apply(url).contains(folder))
                .orElseGet(() -> addresses.apply(bucket().url()).endpoint().equals(folder.endpoint()));
    }

    /**
     * @param directories finds the directory of a path
     * @param addresses   reads a URL of S3
     */
    LakePlace place(Function<String, Path> directories, Function<String, S3Address> addresses) {
        requireSupported();
        if (isLocal()) {
            Path directory = directories.apply(keys.getOrDefault("path", ""));
            return hasCatalog() ? inCatalog(Optional.empty()) : new LakePlace.OnDisk(directory);
        }
        String url = bucket().url();
        if (url.matches("(?s).*[*{].*")) {
            throw arguments.bad("The URL must name the table's folder, without wildcards or macros");
        }
        S3Address folder = addresses.apply(url);
        String endpoint = IcebergSetting.OBJECT_STORAGE_ENDPOINT.in(keys);
        if (!endpoint.isEmpty() && !(endpoint + "/").startsWith(folder.endpoint() + "/") && !url.startsWith(endpoint)) {
            throw arguments.bad(
                    "Setting object_storage_endpoint must name the same server as the engine's URL. It can be left out");
        }
        return hasCatalog() ? inCatalog(Optional.of(folder).filter(_ -> !url.matches("(?is)s3:.*")))
                : new LakePlace.InBucket(folder);
    }

    private void requireSupported() {
        if (!keys.getOrDefault(IcebergArguments.FORMAT, "auto").matches("(?i)Parquet|auto")) {
            throw arguments.unsupported("Only Parquet files are written. Leave the format out");
        }
        if (!keys.getOrDefault(IcebergArguments.COMPRESSION, "auto").matches("(?i)auto|none")) {
            throw arguments
                    .unsupported("Parquet files are not compressed as a whole. Leave the compression method out");
        }

        if (!IcebergSetting.ICEBERG_USE_VERSION_HINT.isUsualIn(keys)) {
            throw arguments.unsupported(
                    "A table without a catalog always gets version-hint.text. Leave iceberg_use_version_hint out");
        }
        if (hasCatalog() && !IcebergSetting.STORAGE_CATALOG_TYPE.in(keys).equalsIgnoreCase("rest")) {
            throw arguments.unsupported("The only storage_catalog_type is 'rest'");
        }
        Stream.of(IcebergArguments.CATALOG_HOSTS, IcebergArguments.CATALOG_SECRETS,
                List.of(IcebergSetting.STORAGE_WAREHOUSE,
                        IcebergSetting.STORAGE_AUTH_SCOPE, IcebergSetting.ICEBERG_TABLE_NAME))
                .flatMap(List::stream)
                .filter(setting -> !hasCatalog() && !setting.isUsualIn(keys))
                .findFirst()
                .ifPresent(setting -> {
                    throw arguments.bad("Setting " + setting.key() + " needs storage_catalog_type = 'rest'");
                });
    }

    private LakePlace inCatalog(Optional<S3Address> storage) {
        List<String> name = List.of(IcebergSetting.ICEBERG_TABLE_NAME.in(keys).split("\\.", -1));
        if (name.size() < 2 || name.contains("")) {
            throw arguments.bad("Setting iceberg_table_name must be 'namespace.table'");
        }
        return new LakePlace.InCatalog(url(IcebergSetting.STORAGE_CATALOG_URL, "(/v1)?/*$"),
                IcebergSetting.STORAGE_WAREHOUSE.in(keys), name.subList(0, name.size() - 1), name.getLast(), login(),
                storage, CATALOG_TIMEOUT);
    }

    private CatalogLogin login() {
        String header = IcebergSetting.STORAGE_AUTH_HEADER.in(keys);
        String credential = IcebergSetting.STORAGE_CATALOG_CREDENTIAL.in(keys);
        if (!header.isEmpty() && !credential.isEmpty()) {
            throw arguments.bad("Give storage_catalog_credential or storage_auth_header, not both");
        }
        if (!header.isEmpty()) {
            Matcher bearer = Pattern.compile("(?i)(?:Authorization: *)?Bearer +(\\p{Graph}+)").matcher(header.strip());
            if (!bearer.matches()) {
                throw arguments.bad("Setting storage_auth_header must be 'Authorization: Bearer TOKEN'");
            }
            return new CatalogLogin.Bearer(bearer.group(1));
        }
        if (credential.isEmpty()) {
            return new CatalogLogin.None();
        }
        String[] idAndSecret = credential.split(":", 2);
        if (idAndSecret.length < 2) {
            throw arguments.bad("Setting storage_catalog_credential must be 'CLIENT_ID:CLIENT_SECRET'");
        }
        return new CatalogLogin.Client(idAndSecret[0], idAndSecret[1], IcebergSetting.STORAGE_AUTH_SCOPE.in(keys),
                Optional.of(IcebergSetting.STORAGE_OAUTH_SERVER_URI)
                        .filter(setting -> !setting.isUsualIn(keys))
                        .map(setting -> url(setting, "$")));
    }

    /** @param ending a pattern for what is cut off */
    private URI url(IcebergSetting setting, String ending) {
        try {
            URI url = new URI(setting.in(keys).replaceFirst(ending, ""));
            if (url.getHost() != null && String.valueOf(url.getScheme()).matches("https?") && url.getUserInfo() == null
                    && url.getQuery() == null && url.getFragment() == null) {
                return url;
            }
        } catch (URISyntaxException _) {
            // Its message would quote a password in the URL.
        }
        throw arguments.bad("Setting " + setting.key()
                + " must be a URL with http:// or https://, and without user, query or fragment");
    }
}
