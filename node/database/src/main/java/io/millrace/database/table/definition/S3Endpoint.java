package io.millrace.database.table.definition;

import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.s3.S3Address;
import io.millrace.storage.s3.S3Limits;
import io.millrace.storage.s3.S3Login;
import io.millrace.storage.s3.S3Options;
import io.millrace.storage.s3.S3Store;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A folder in a bucket, and how to log in there.
 *
 * @param region for a host that names none
 */
public record S3Endpoint(S3Address address, S3Login login, Optional<String> region, S3Options options) {
    /** Sends nothing yet. The caller closes it. */
    public ObjectStore open() {
        return open(S3Limits.USUAL);
    }

    public ObjectStore open(S3Limits limits) {
        return new S3Store(address, login, region, options, limits);
    }

    public S3Endpoint with(UnaryOperator<S3Options> change) {
        return new S3Endpoint(address, login, region, change.apply(options));
    }
}
