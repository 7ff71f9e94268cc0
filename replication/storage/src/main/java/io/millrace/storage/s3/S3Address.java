package io.millrace.storage.s3;

import io.millrace.storage.object.ObjectStore;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A folder in a bucket.
 *
 * @param endpoint        scheme, host and port, without the bucket
 * @param isVirtualHosted whether requests name the bucket in the host, and not in the path
 * @param folder          without a final {@code /}; empty for the whole bucket
 */
public record S3Address(URI endpoint, String bucket, boolean isVirtualHosted, String folder) {
    /** The label "bucket" belongs to the name of Amazon's interface endpoints. */
    private static final Pattern PRIVATE_LINK = Pattern.compile("(?:(.+)\\.)?(bucket\\.vpce-[a-z0-9.-]+)");
    private static final Pattern BUCKET_IN_HOST = Pattern
            .compile("(.+)\\.((?:s3|s3express|cos|obs|oss|eos)[.-][a-z0-9.-]+"
                    + "|storage\\.googleapis\\.com|[a-z]+[0-9]+\\.digitaloceanspaces\\.com"
                    + "|(?!(?:eu|fedramp)\\.)[^.]+(?:\\.eu|\\.fedramp)?\\.r2\\.cloudflarestorage\\.com)");
    /** Its second label is a namespace, which may be called s3. */
    private static final Pattern KUBERNETES_SERVICE = Pattern.compile(".+\\.svc(?:\\.[^.]+\\.local)?\\.?");
    /** For a label that is no name of a bucket, Amazon's client would send its requests to the rest of the host. */
    private static final Pattern BUCKET_IN_FIRST_LABEL = Pattern
            .compile("([a-z0-9][a-z0-9-]{1,61}[a-z0-9])\\.(.*[a-z].*)");
    private static final Pattern AMAZON_REGION = Pattern
            .compile(
                    "(?:.*\\.)?s3[a-z0-9.-]*?[.-]([a-z]{2}(?:-[a-z]+)+-[0-9]+)\\.(?:vpce\\.)?amazonaws\\.com(?:\\.cn)?");
    private static final Pattern NOT_PLAIN = Pattern.compile("[^\\p{L}\\p{N} /_.~!$&'()*+,;=:@-]");
    private static final String AMAZON = "s3.amazonaws.com";

    /** Reads {@code https://bucket.s3.region.amazonaws.com/folder}, {@code http://host:port/bucket/folder} or {@code s3://bucket/folder}. */
    public static S3Address parse(String url) {
        return parse(url, S3UriStyle.AUTO);
    }

    /** Reads the {@link #url} of a whole bucket, which shows its style. */
    public static S3Address parseBucket(String url) {
        return parse(url, url.matches("[^/]*//[^/]*") ? S3UriStyle.VIRTUAL_HOSTED : S3UriStyle.PATH);
    }

    public static S3Address parse(String url, S3UriStyle style) {
        URI uri;
        try {
            uri = new URI(url.replace(" ", "%20"));
        } catch (URISyntaxException e) {
            throw refused(url, e.getReason());
        }
        String scheme = Objects.requireNonNullElse(uri.getScheme(), "").toLowerCase(Locale.ROOT);
        if (uri.getHost() == null || !scheme.matches("https?|s3")) {
            throw refused(url, "it must begin with https://, http:// or s3://, and a host");
        }
        if (uri.getUserInfo() != null || uri.getQuery() != null || uri.getFragment() != null) {
            throw refused(url, "it must have no user, query or fragment");
        }
        String host = uri.getHost().toLowerCase(Locale.ROOT);
        String port = uri.getPort() < 0 ? "" : ":" + uri.getPort();
        String path = uri.getPath().replaceAll("^/+|/+$", "");
        if (!path.isEmpty()) {
            ObjectStore.checked(path);
        }
        if (scheme.equals("s3")) {
            return new S3Address(URI.create("https://" + AMAZON), host, style != S3UriStyle.PATH, path);
        }
        Optional<Matcher> virtual = switch (style) {
            case AUTO -> bucketIn(host);
            case PATH -> Optional.empty();
            case VIRTUAL_HOSTED -> Optional.of(bucketIn(host)
                    .or(() -> Optional.of(BUCKET_IN_FIRST_LABEL.matcher(host)).filter(Matcher::matches))
                    .orElseThrow(
                            () -> refused(url, "in the style virtual_hosted, its host must begin with the bucket")));
        };
        if (virtual.isPresent()) {
            return new S3Address(URI.create(scheme + "://" + virtual.get().group(2) + port), virtual.get().group(1),
                    true, path);
        }
        if (path.isEmpty()) {
            throw refused(url, "it names no bucket");
        }
        String[] steps = path.split("/", 2);
        return new S3Address(URI.create(scheme + "://" + host + port), steps[0], false,
                steps.length > 1 ? steps[1] : "");
    }

    private static Optional<Matcher> bucketIn(String host) {
        return Optional.of((PRIVATE_LINK.matcher(host).matches() ? PRIVATE_LINK : BUCKET_IN_HOST).matcher(host))
                .filter(found -> found.matches() && found.group(1) != null
                        && !KUBERNETES_SERVICE.matcher(host).matches());
    }

    public S3UriStyle style() {
        return isVirtualHosted ? S3UriStyle.VIRTUAL_HOSTED : S3UriStyle.PATH;
    }

    /** The style of this address for a URL with the same host and port, and AUTO for any other. */
    public S3UriStyle styleOf(String url) {
        String start = endpoint.getScheme() + "://" + (isVirtualHosted ? bucket + "." : "") + endpoint.getAuthority()
                + "/";
        return (url + "/").regionMatches(true, 0, start, 0, start.length()) ? style() : S3UriStyle.AUTO;
    }

    /** Whether this is the folder of that URL, or lies below it. */
    public boolean isBelow(String url) {
        return parse(url, styleOf(url)).contains(this);
    }

    /** The URL is shown without what could be a password or a signature. */
    private static UserException refused(String url, String why) {
        return new UserException(ErrorCode.BAD_ARGUMENTS,
                "'" + url.replaceAll("(?<=//)[^/]*@|(?<=\\?).*", "[HIDDEN]") + "' is not a URL of S3: " + why);
    }

    /** The host that requests go to. */
    public String host() {
        return (isVirtualHosted ? bucket + "." : "") + endpoint.getHost();
    }

    public int port() {
        return endpoint.getPort() >= 0 ? endpoint.getPort() : endpoint.getScheme().equals("https") ? 443 : 80;
    }

    /** Whether the other is this folder or lies below it. */
    public boolean contains(S3Address other) {
        return endpoint.equals(other.endpoint) && bucket.equals(other.bucket)
                && (folder.isEmpty() || (other.folder + "/").startsWith(folder + "/"));
    }

    public S3Address withFolder(String other) {
        return new S3Address(endpoint, bucket, isVirtualHosted, other.isEmpty() ? "" : ObjectStore.checked(other));
    }

    /** A URL that {@link #parse} reads as this address, in its {@link #style}. */
    public String url() {
        String start = isVirtualHosted ? endpoint.getScheme() + "://" + bucket + "." + endpoint.getAuthority()
                : endpoint + "/" + bucket;
        return folder.isEmpty() ? start
                : start + "/" + NOT_PLAIN.matcher(folder)
                        .replaceAll(found -> URLEncoder.encode(found.group(), StandardCharsets.UTF_8));
    }

    /** The region that Amazon's host names. */
    Optional<String> region() {
        return Optional.of(AMAZON_REGION.matcher(endpoint.getHost()))
                .filter(Matcher::matches)
                .map(found -> found.group(1));
    }

    boolean isAtAmazon() {
        return endpoint.getHost().matches(".+\\.amazonaws\\.com(\\.cn)?");
    }

    /** Whether the client has to ask Amazon where the bucket is. */
    boolean isInAnyRegion() {
        return endpoint.getHost().equals(AMAZON);
    }
}
