package io.millrace.lake.api;

import io.millrace.storage.s3.S3Address;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Where a table is, and who decides which of its versions is the current one. */
public sealed interface LakePlace {
    /** The table's own directory, without a catalog. */
    record OnDisk(Path directory) implements LakePlace {}

    /** The table's own folder, without a catalog. */
    record InBucket(S3Address folder) implements LakePlace {}

    /**
     * A table of a REST catalog.
     *
     * @param url       without {@code /v1}
     * @param warehouse empty for the catalog's default
     * @param storage   any address on the S3 server; without it, the one that the catalog names, or Amazon's
     * @param timeout   of one request
     */
    record InCatalog(URI url, String warehouse, List<String> namespace, String table, CatalogLogin login,
            Optional<S3Address> storage, Duration timeout) implements LakePlace {
        public InCatalog {
            namespace = List.copyOf(namespace);
        }
    }
}
