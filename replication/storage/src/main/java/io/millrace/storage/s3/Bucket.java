package io.millrace.storage.s3;

import io.millrace.coordination.egress.Egress;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.hash.Hashing;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.hc.client5.http.auth.AuthScope;
import org.apache.hc.client5.http.impl.auth.CredentialsProviderBuilder;
import org.apache.hc.client5.http.impl.routing.SystemDefaultRoutePlanner;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkPlugin;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/** The client of one bucket, which translates the SDK's failures. For any thread. */
final class Bucket implements AutoCloseable {
    private static final String CONFLICT = "ConditionalRequestConflict";
    private static final String DAMAGED = "BadDigest";

    private final S3Address address;
    private final S3Client client;
    private final RetryStrategy retriesWithoutConflicts;
    private final S3Options options;
    private volatile boolean refusesConditions;

    Bucket(S3Address address, S3Login login, Optional<String> region, S3Options options, S3Limits limits) {
        this.address = address.withFolder("");
        this.options = options;
        this.retriesWithoutConflicts = retries(limits, Set.of(DAMAGED));
        S3ClientBuilder builder = S3Client.builder()
                .credentialsProvider(credentials(login))
                // The client's own search for a region would ask the machine's metadata service, also for other stores.
                .region(Region.of(address.region()
                        .or(() -> region)
                        .or(() -> Optional.ofNullable(System.getenv("AWS_REGION")).filter(name -> !name.isBlank()))
                        .orElse("us-east-1")))
                .serviceConfiguration(
                        s3 -> s3.chunkedEncodingEnabled(false).pathStyleAccessEnabled(!address.isVirtualHosted()))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .addPlugin(LegacyMd5Plugin.create())
                .httpClientBuilder(http(address, options.egress()).socketTimeout(limits.silence()))
                // A socket's timeout does not end a write that the peer does not read.
                .overrideConfiguration(all -> all.retryStrategy(retries(limits, Set.of(CONFLICT, DAMAGED)))
                        .headers(options.isRequesterPays() ? Map.of("x-amz-request-payer", List.of("requester"))
                                : Map.of())
                        .apiCallAttemptTimeout(limits.silence().multipliedBy(10)));
        this.client = (address.isInAnyRegion() ? builder.crossRegionAccessEnabled(true)
                : builder.endpointOverride(address.endpoint())).build();
    }

    /** The client's own choice of a proxy misses HTTPS_PROXY, and the subdomains in NO_PROXY. */
    private static Apache5HttpClient.Builder http(S3Address address, Egress egress) {
        Apache5HttpClient.Builder http = Apache5HttpClient.builder()
                .proxyConfiguration(ProxyConfiguration.builder()
                        .useSystemPropertyValues(false)
                        .useEnvironmentVariableValues(false)
                        .build())
                .httpRoutePlanner(new SystemDefaultRoutePlanner(egress.proxies()));
        URI url = URI.create(address.endpoint().getScheme() + "://" + address.host());
        if (egress.proxies().select(url).getFirst().address() instanceof InetSocketAddress proxy) {
            egress.proxies()
                    .loginFor(url)
                    .map(login -> login.split(":", 2))
                    .ifPresent(login -> http.credentialsProvider(
                            CredentialsProviderBuilder.create()
                                    .add(new AuthScope(proxy.getHostString(), proxy.getPort()), login[0],
                                            login[1].toCharArray())
                                    .build()));
        }
        egress.trust().ifPresent(trust -> http.tlsTrustManagersProvider(() -> trust));
        return http;
    }

    private static AwsCredentialsProvider credentials(S3Login login) {
        return switch (login) {
            case S3Login.Keys(String id, String secret, String token) -> StaticCredentialsProvider.create(
                    token.isEmpty() ? AwsBasicCredentials.create(id, secret)
                            : AwsSessionCredentials.create(id, secret, token));
            case S3Login.OfEnvironment _ -> DefaultCredentialsProvider.builder().build();
            case S3Login.Anonymous _ -> AnonymousCredentialsProvider.create();
        };
    }

    /** Without the client's circuit breaker: under throttling it would fail a long copy that only has to wait. */
    private static RetryStrategy retries(S3Limits limits, Set<String> furtherCodes) {
        BackoffStrategy growing = BackoffStrategy.exponentialDelay(limits.firstPause(), limits.longestPause());
        BackoffStrategy pauses = attempt -> {
            // A statement that is over still gets one try of each request, so that it can clean up.
            if (attempt > 1) {
                Allowance.checkCurrent();
            }
            return growing.computeDelay(attempt);
        };
        return AwsRetryStrategy.standardRetryStrategy()
                .toBuilder()
                .maxAttempts(limits.tries())
                .circuitBreakerEnabled(false)
                .backoffStrategy(pauses)
                .throttlingBackoffStrategy(pauses)
                .retryOnException(failure -> failure instanceof AwsServiceException answer
                        && furtherCodes.contains(code(answer)))
                .build();
    }

    /** For the end of a multipart upload: after a conflict, S3 wants a new upload, and not the same request again. */
    SdkPlugin withoutRetryOfConflicts() {
        return config -> config.overrideConfiguration(
                config.overrideConfiguration().toBuilder().retryStrategy(retriesWithoutConflicts).build());
    }

    boolean comparesTags() {
        return options.comparesTags();
    }

    String name() {
        return address.bucket();
    }

    /** Adds the headers of encryption to a request that begins an object. */
    void encrypt(AwsRequestOverrideConfiguration.Builder request) {
        options.encryption().refusal().ifPresent(why -> {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Cannot write to " + address.url() + ": " + why);
        });
        options.encryption().headers().forEach(request::putHeader);
    }

    /** Writes an object with one request. False if it must be new, and the key exists. */
    boolean put(String key, byte[] bytes, int length, Map<String, String> metadata, boolean mustBeNew) {
        return callUnless(412, "write", key, s3 -> conditionally(key, mustBeNew, ifNoneMatch -> s3.putObject(
                to -> to.bucket(name())
                        .key(key)
                        .contentMD5(md5(bytes, length))
                        .metadata(metadata)
                        .ifNoneMatch(ifNoneMatch)
                        .overrideConfiguration(this::encrypt),
                body(bytes, length)))).isPresent();
    }

    /**
     * Sends the request that makes an object visible. At a store that refuses the condition, a look-up takes its place, and also gives 412.
     *
     * @param request takes the value of {@code If-None-Match}
     */
    <T> T conditionally(String key, boolean mustBeNew, Function<@Nullable String, T> request) {
        if (!mustBeNew) {
            return request.apply(null);
        }
        if (!refusesConditions) {
            try {
                return request.apply("*");
            } catch (AwsServiceException e) {
                if (e.statusCode() != 501 && !code(e).equals("NotImplemented")) {
                    throw e;
                }
                if (options.needsConditions()) {
                    throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                            "Cannot write " + address.url() + "/" + key + ": " + reason(e)
                                    + ". An Iceberg table needs a store with If-None-Match, or a REST catalog",
                            e);
                }
            }
        }
        if (head(key).isPresent()) {
            throw AwsServiceException.builder().statusCode(412).build();
        }
        T answer = request.apply(null);
        refusesConditions = true;
        return answer;
    }

    Optional<HeadObjectResponse> head(String key) {
        return callUnless(404, "read", key, s3 -> s3.headObject(of -> of.bucket(name()).key(key)));
    }

    /** After a write, if the options ask for it. */
    void checkUpload(String key, long sizeBytes) {
        if (options.checksUploads() && head(key).filter(found -> found.contentLength() == sizeBytes).isEmpty()) {
            throw failure("write", key,
                    new IOException("S3 has confirmed its " + sizeBytes + " bytes, but does not show them"));
        }
    }

    /** @param action a verb, for the message of a failure */
    <T> T call(String action, String key, Function<S3Client, T> request) {
        try {
            return request.apply(client);
        } catch (SdkException e) {
            throw failure(action, key, e);
        }
    }

    /** Empty if S3 answers with this status, unless the bucket is missing. */
    <T> Optional<T> callUnless(int status, String action, String key, Function<S3Client, T> request) {
        return call(action, key, s3 -> {
            try {
                return Optional.of(request.apply(s3));
            } catch (AwsServiceException e) {
                if (e.statusCode() == status && !code(e).equals("NoSuchBucket")) {
                    return Optional.empty();
                }
                throw e;
            }
        });
    }

    UserException failure(String action, String key, Exception cause) {
        String reason = cause instanceof AwsServiceException answer ? reason(answer)
                : Objects.requireNonNullElse(cause.getMessage(), cause.toString());
        return new UserException(ErrorCode.S3_ERROR,
                "Cannot " + action + " " + address.url() + "/" + key + ": " + reason, cause);
    }

    private String reason(AwsServiceException answer) {
        String text = answer.awsErrorDetails() == null ? null : answer.awsErrorDetails().errorMessage();
        String advice = switch (answer.statusCode()) {
            case 401, 403 -> ". Check the keys, and that they may list the bucket and get, put and delete its objects"
                    + (options.isRequesterPays() ? ""
                            : ". If the requester pays for it, set requester_pays for its endpoint or disk");
            case 301, 307 -> ". Name the bucket's region in the URL";
            default -> code(answer).equals("NoSuchBucket") ? ". Create the bucket first" : "";
        };
        return ("S3 answers " + answer.statusCode() + " " + code(answer)).strip()
                + (text == null ? "" : ": " + text.replaceFirst("\\.$", "")) + advice;
    }

    static String code(AwsServiceException answer) {
        return answer.awsErrorDetails() == null ? ""
                : Objects.requireNonNullElse(answer.awsErrorDetails().errorCode(), "");
    }

    /** Not copied, so the caller leaves the bytes alone until the request has returned. */
    static RequestBody body(byte[] bytes, int length) {
        return RequestBody.fromContentProvider(() -> new ByteArrayInputStream(bytes, 0, length), length,
                "application/octet-stream");
    }

    static String md5(byte[] bytes, int length) {
        MessageDigest digest = Hashing.algorithm("MD5");
        digest.update(bytes, 0, length);
        return Base64.getEncoder().encodeToString(digest.digest());
    }

    @Override
    public void close() {
        client.close();
    }
}
