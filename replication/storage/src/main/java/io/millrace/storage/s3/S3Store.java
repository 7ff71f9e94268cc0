package io.millrace.storage.s3;

import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.object.ObjectWriter;
import io.millrace.storage.object.StoredObject;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;

/** The objects below one prefix of a bucket. It sends nothing before its first use. */
public final class S3Store implements ObjectStore {
    private final S3Address address;
    private final String prefix;
    private final S3Limits limits;
    private final Bucket bucket;

    /** @param region for a host that names none */
    public S3Store(S3Address address, S3Login login, Optional<String> region, S3Options options, S3Limits limits) {
        this.address = address;
        this.prefix = address.folder().isEmpty() ? "" : address.folder() + "/";
        this.limits = limits;
        this.bucket = new Bucket(address, login, region, options, limits);
    }

    @Override
    public String location() {
        return address.url();
    }

    @Override
    public ObjectWriter create(String key, long expectedBytes) {
        return new Upload(bucket, whole(key), limits, expectedBytes, false);
    }

    @Override
    public ObjectWriter createNew(String key, long expectedBytes) {
        return new Upload(bucket, whole(key), limits, expectedBytes, true);
    }

    @Override
    public void put(String key, byte[] bytes) {
        if (!put(key, bytes, false)) {
            throw bucket.failure("write", whole(key),
                    new IOException("S3 answers 412 to a request without a condition"));
        }
    }

    @Override
    public boolean putIfAbsent(String key, byte[] bytes) {
        // A store that ignores the condition still overwrites nothing that was there a moment ago.
        if (find(key).isPresent()) {
            return false;
        }
        return put(key, bytes, true)
                || get(key).filter(found -> Arrays.equals(found, bytes)).isPresent();
    }

    private boolean put(String key, byte[] bytes, boolean mustBeNew) {
        boolean isWritten = bucket.put(whole(key), bytes, bytes.length, Map.of(), mustBeNew);
        if (isWritten) {
            bucket.checkUpload(whole(key), bytes.length);
        }
        return isWritten;
    }

    /** What S3 has acknowledged is durable. */
    @Override
    public void sync() {}

    @Override
    public Optional<StoredObject> find(String key) {
        return bucket.head(whole(key))
                .map(head -> new StoredObject(key, head.contentLength(), head.lastModified().toEpochMilli(),
                        ObjectDownload.version(head.eTag())));
    }

    @Override
    public Optional<InputStream> open(String key, long offset) {
        return open(key, offset, Long.MAX_VALUE);
    }

    @Override
    public Optional<InputStream> open(String key, long offset, long lengthBytes) {
        return lengthBytes == 0 ? find(key).map(_ -> InputStream.nullInputStream())
                : ObjectDownload.open(bucket, whole(key), offset, lengthBytes, limits.tries());
    }

    @Override
    public byte[] readUnchanged(StoredObject object, long offset, int lengthBytes) {
        return ObjectDownload.readUnchanged(bucket, whole(object.key()), object, offset, lengthBytes, limits.tries());
    }

    @Override
    public void list(String folder, Consumer<StoredObject> visitor) {
        listFrom(ObjectStore.checkedFolder(folder), true, each -> {
            visitor.accept(each);
            return true;
        });
    }

    @Override
    public void listFrom(String start, boolean isDeep, Predicate<StoredObject> visitor) {
        ObjectStore.checkedFolder(start.substring(0, start.lastIndexOf('/') + 1));
        pages(start, isDeep ? null : "/", page -> page.contents()
                .stream()
                .filter(each -> !each.key().endsWith("/")) // consoles make such objects for folders
                .allMatch(each -> visitor.test(new StoredObject(each.key().substring(prefix.length()), each.size(),
                        each.lastModified().toEpochMilli(), ObjectDownload.version(each.eTag())))));
    }

    @Override
    public List<String> children(String folder) {
        List<String> keys = new ArrayList<>();
        pages(ObjectStore.checkedFolder(folder), "/", page -> {
            page.contents().forEach(each -> keys.add(each.key()));
            page.commonPrefixes().forEach(each -> keys.add(each.prefix()));
            return true;
        });
        return keys.stream()
                .map(key -> key.substring(prefix.length() + folder.length()))
                .filter(name -> !name.isEmpty() && !name.equals("/"))
                .distinct()
                .sorted()
                .toList();
    }

    /** Until the visitor returns false. */
    private void pages(String from, @Nullable String delimiter, Predicate<ListObjectsV2Response> visitor) {
        String start = prefix + from;
        bucket.call("list", start,
                s3 -> s3.listObjectsV2Paginator(of -> of.bucket(bucket.name())
                        .prefix(start)
                        .delimiter(delimiter)
                        .encodingType(EncodingType.URL) // others may have written keys that XML cannot hold
                        .maxKeys(limits.pageKeys()))
                        .stream()
                        .allMatch(page -> visitor.test(checked(page, start))));
    }

    /** The client takes any 200 for a page, and one that names no next page for the last. */
    private ListObjectsV2Response checked(ListObjectsV2Response page, String start) {
        String next = page.nextContinuationToken();
        if (page.isTruncated() == null || (page.isTruncated() && (next == null || next.isEmpty()))) {
            throw bucket.failure("list", start, new IOException("the answer is not a page of ListObjectsV2"));
        }
        return page;
    }

    @Override
    public void delete(List<String> keys) {
        keys.stream().map(this::whole).gather(Gatherers.windowFixed(limits.pageKeys())).forEach(this::deleteTogether);
    }

    /** Those that S3 does not delete together are deleted one by one, which retries them or gives their error. */
    private void deleteTogether(List<String> keys) {
        List<String> left = keys.size() == 1 ? keys
                : bucket.call("delete", keys.getFirst(), s3 -> notDeleted(s3, keys));
        for (String key : left) {
            bucket.callUnless(404, "delete", key, s3 -> s3.deleteObject(of -> of.bucket(bucket.name()).key(key)));
        }
    }

    private List<String> notDeleted(S3Client s3, List<String> keys) {
        List<ObjectIdentifier> objects = keys.stream().map(key -> ObjectIdentifier.builder().key(key).build()).toList();
        try {
            DeleteObjectsResponse answer = s3
                    .deleteObjects(of -> of.bucket(bucket.name()).delete(all -> all.objects(objects).quiet(true)));
            return answer.errors().stream().map(error -> error.key()).toList();
        } catch (AwsServiceException e) {
            if (e.statusCode() == 400 || e.statusCode() == 501) {
                return keys; // some stores lack this request
            }
            throw e;
        }
    }

    @Override
    public void discardUnfinished(String folder, Predicate<String> isChosen) {
        for (MultipartUpload upload : uploads(folder)) {
            if (isChosen.test(upload.key().substring(prefix.length()))) {
                bucket.callUnless(404, "abort the upload of", upload.key(), s3 -> s3.abortMultipartUpload(
                        of -> of.bucket(bucket.name()).key(upload.key()).uploadId(upload.uploadId())));
            }
        }
    }

    @Override
    public List<String> unfinished(String folder) {
        return uploads(folder).stream().map(upload -> upload.key().substring(prefix.length())).toList();
    }

    private List<MultipartUpload> uploads(String folder) {
        String start = prefix + ObjectStore.checkedFolder(folder);
        List<MultipartUpload> found = uploads(start, start);
        // MinIO takes a prefix for a whole key, but lists all uploads of a bucket.
        return found.isEmpty() && !start.isEmpty() && !address.isAtAmazon() ? uploads("", start) : found;
    }

    private List<MultipartUpload> uploads(String asked, String start) {
        // Credentials that may not list uploads leave them to the bucket's lifecycle rule.
        return bucket.callUnless(403, "list the uploads of", start,
                s3 -> s3.listMultipartUploadsPaginator(of -> of.bucket(bucket.name()).prefix(asked))
                        .uploads()
                        .stream()
                        .filter(each -> each.key().startsWith(start))
                        .toList())
                .orElse(List.of());
    }

    private String whole(String key) {
        return prefix + ObjectStore.checked(key);
    }

    @Override
    public void close() {
        bucket.close();
    }
}
