package io.millrace.storage.s3;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.ByteArrayInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkPlugin;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** The client of one bucket, and its failures in our words. For any thread. */
final class Bucket implements AutoCloseable {
    private static final String CONFLICT = "ConditionalRequestConflict";
    private static final String DAMAGED = "BadDigest";

    private final S3Address address;
    private final S3Client client;
    private final RetryStrategy retriesWithoutConflicts;

    Bucket(S3Address address, S3Login login, Optional<String> region, S3Limits limits) {
        this.address = address.withFolder("");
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
                .httpClientBuilder(Apache5HttpClient.builder().socketTimeout(limits.silence()))
                // A socket's timeout does not end a write that nobody takes.
                .overrideConfiguration(all -> all.retryStrategy(retries(limits, Set.of(CONFLICT, DAMAGED)))
                        .apiCallAttemptTimeout(limits.silence().multipliedBy(10)));
        this.client = (address.isInAnyRegion() ? builder.crossRegionAccessEnabled(true)
                : builder.endpointOverride(address.endpoint())).build();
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

    String name() {
        return address.bucket();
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

    private static String reason(AwsServiceException answer) {
        String text = answer.awsErrorDetails() == null ? null : answer.awsErrorDetails().errorMessage();
        String advice = switch (answer.statusCode()) {
            case 401, 403 -> ". Check the keys, and that they may list the bucket and get, put and delete its objects";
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
        try {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            digest.update(bytes, 0, length);
            return Base64.getEncoder().encodeToString(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java has no MD5", e);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
