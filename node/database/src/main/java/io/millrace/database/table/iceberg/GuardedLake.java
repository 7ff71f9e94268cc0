package io.millrace.database.table.iceberg;

import io.millrace.database.catalog.TableEntry;
import io.millrace.database.lake.LakeAccess;
import io.millrace.database.table.definition.AllowedHosts;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.s3.S3Access;
import io.millrace.database.table.s3.S3Place;
import io.millrace.storage.object.DirectoryStore;
import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.s3.S3Address;
import io.millrace.storage.s3.S3Login;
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
record GuardedLake(TableEntry table, IcebergAddress address, ServerDefaults server, S3Access s3) implements LakeAccess {
    Path directory(String written) {
        return server.files().user().folder(written);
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
    public ObjectStore openBucket(S3Address folder, Optional<S3Login.Keys> vendedKeys, Optional<String> region) {
        if (address.isLocal()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The Iceberg table is in " + folder.url() + ", which only the engine IcebergS3 may write to");
        }
        S3Place own = address.bucket();
        if (vendedKeys.isEmpty() && !own.credentials().isEmpty() && !address.hasCredentialsFor(folder)) {
            throw new UserException(ErrorCode.ACCESS_DENIED, "The Iceberg table is in " + folder.url()
                    + ", but the table's credentials are for another URL. Give the engine a URL above that folder");
        }
        return s3.open(new S3Place(folder.url(),
                vendedKeys.map(keys -> List.of(keys.accessKeyId(), keys.secretKey(), keys.sessionToken()))
                        .orElse(own.credentials()),
                own.region().or(() -> region)));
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
