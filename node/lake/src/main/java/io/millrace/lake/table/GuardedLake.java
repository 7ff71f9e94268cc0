package io.millrace.lake.table;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.egress.Egress;
import io.millrace.database.table.definition.AllowedHosts;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.s3.S3Access;
import io.millrace.database.table.s3.S3Place;
import io.millrace.lake.api.CatalogToken;
import io.millrace.lake.api.LakeAccess;
import io.millrace.storage.object.DirectoryStore;
import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.s3.S3Address;
import io.millrace.storage.s3.S3Encryption;
import io.millrace.storage.s3.S3Login;
import io.millrace.storage.s3.S3UriStyle;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Lets one table reach only what its engine stands for, whoever names the place: the definition, a catalog or the table's metadata. Any
 * thread.
 */
record GuardedLake(TableEntry table, IcebergAddress address, ServerDefaults server, S3Access s3,
        CatalogToken token) implements LakeAccess {
    Path directory(String written) {
        return server.files().user().folder(written);
    }

    S3Address addressOf(String url) {
        return s3.endpoints().get().address(url, S3UriStyle.AUTO);
    }

    @Override
    public ObjectStore openDirectory(Path directory) {
        if (!address.isLocal()) {
            throw new UserException(ErrorCode.PATH_ACCESS_DENIED,
                    "The Iceberg table is in the directory " + directory
                            + ", which only the engine IcebergLocal may write to");
        }
        return new DirectoryStore(directory(directory.toString()));
    }

    @Override
    public ObjectStore openBucket(S3Address folder, Optional<S3Login.Keys> vendedKeys, Optional<String> region,
            S3Encryption encryption) {
        if (address.isLocal()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The Iceberg table is in " + folder.url() + ", which only the engine IcebergS3 may write to");
        }
        S3Place own = address.bucket();
        if (vendedKeys.isEmpty() && !own.credentials().isEmpty()
                && !address.hasCredentialsFor(folder, this::addressOf)) {
            throw new UserException(ErrorCode.ACCESS_DENIED, "The Iceberg table is in " + folder.url()
                    + ", but the table's credentials are for another URL. Give the engine a URL above that folder");
        }
        List<String> credentials = vendedKeys.filter(_ -> !hasKeysFor(folder))
                .map(keys -> List.of(keys.accessKeyId(), keys.secretKey(), keys.sessionToken()))
                .orElse(own.credentials());
        return s3.endpoint(new S3Place(folder.url(), credentials, own.region().or(() -> region), folder.style()))
                .with(options -> options.forLake(encryption))
                .open();
    }

    @Override
    public boolean hasKeysFor(S3Address folder) {
        return !address.isLocal() && address.bucket().credentials().size() > 1
                && address.hasCredentialsFor(folder, this::addressOf);
    }

    @Override
    public Egress egress() {
        return s3.endpoints().get().options().egress();
    }

    /** As for S3, all hosts are allowed while the configuration names none. */
    @Override
    public void checkUrl(URI url) {
        AllowedHosts allowed = server.allowedHosts().get();
        int port = url.getPort() >= 0 ? url.getPort() : "https".equalsIgnoreCase(url.getScheme()) ? 443 : 80;
        if (!allowed.equals(AllowedHosts.NONE) && !allowed.allows(String.valueOf(url.getHost()), port)) {
            throw new UserException(ErrorCode.UNACCEPTABLE_URL,
                    "The host " + url.getHost() + ":" + port + " is not in remote_url_allow_hosts");
        }
    }

    @Override
    public Path scratchDirectory() {
        return server.files().ofTable(table.uuid()).resolve("", ErrorCode.PATH_ACCESS_DENIED);
    }
}
