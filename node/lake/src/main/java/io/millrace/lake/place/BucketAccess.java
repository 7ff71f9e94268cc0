package io.millrace.lake.place;

import io.millrace.storage.s3.S3Address;
import io.millrace.storage.s3.S3Encryption;
import io.millrace.storage.s3.S3Login;
import io.millrace.storage.s3.S3UriStyle;
import java.net.URI;
import java.util.Optional;

/**
 * How a table's buckets are reached.
 *
 * @param server empty for Amazon
 */
record BucketAccess(Optional<URI> server, boolean isVirtualHosted, Optional<S3Login.Keys> vendedKeys,
        Optional<String> region, S3Encryption encryption) {
    static final BucketAccess USUAL = new BucketAccess(Optional.empty(), false, Optional.empty(), Optional.empty(),
            S3Encryption.DEFAULT);

    S3Address addressOf(LakeLocation folder) {
        if (server.isPresent() && isVirtualHosted) {
            return new S3Address(server.get(), folder.bucket(), true, folder.path());
        }
        String start = server.map(url -> url.toString().replaceAll("/+$", "") + "/").orElse("s3://");
        return S3Address.parse(start + folder.bucket(), server.isPresent() ? S3UriStyle.PATH : S3UriStyle.AUTO)
                .withFolder(folder.path());
    }
}
