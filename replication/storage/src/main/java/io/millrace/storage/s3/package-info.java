/**
 * An {@link io.millrace.storage.object.ObjectStore} in a bucket. The only user of Amazon's client for S3.
 *
 * <h2>What it assumes of S3</h2>
 * <ul>
 * <li>Reads and listings show every write and deletion that has returned.</li>
 * <li>A key has at most 1,024 bytes. A listing comes in pages, and a deletion takes at most 1,000 keys and answers for each.</li>
 * <li>An upload has at most 10,000 pieces, each but the last of 5 MiB to 5 GiB. One that is never completed stays, unseen by listings of
 * objects, until it is aborted.</li>
 * <li>{@code Content-MD5} is checked. It is sent in place of the client's newer checksums, which many other stores lack.</li>
 * <li>{@code If-None-Match: *} gives 412 if the key exists, and may give 409 during a race, after which the request is repeated.
 * A multipart upload may not outlive that, and then fails. A store that answers 501 gets a look-up and a write
 * without the condition, which cannot tell apart two writers of the same moment.</li>
 * <li>A 200 may have an error in its body, or an empty body. A completion counts only with its ETag, or if the object is then found
 * with the writer's mark in its metadata. A page of a listing must say that it is the last, or name the next.</li>
 * <li>503 (SlowDown), 500, timeouts and broken connections may be transient. The client retries them with growing pauses, so a request may
 * be applied twice: a repeated completion finds no upload, and a repeated conditional write finds its own object.</li>
 * <li>A range that begins at or after the end gives 416. Any other answer says in {@code Content-Range} which bytes it has, or is the
 * whole object. Both are checked.</li>
 * <li>A missing key gives 404, but 403 to a caller that may not list the bucket.</li>
 * </ul>
 */
@NullMarked
package io.millrace.storage.s3;

import org.jspecify.annotations.NullMarked;
