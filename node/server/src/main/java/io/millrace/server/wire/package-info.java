/**
 * What HTTP and the native protocol share: listening, limits, back-pressure in both directions, errors and compressed frames.
 *
 * <p><b>Layout</b> of a frame, little-endian: CityHash128 (release 1.0.2) of all that follows, 16 bytes, low half first; method,
 * 1 byte: {@code 0x82} LZ4 block, {@code 0x90} ZSTD, {@code 0x02} none; compressed size with these 9 bytes, 4 bytes; plain
 * size, 4 bytes; payload.
 */
@NullMarked
package io.millrace.server.wire;

import org.jspecify.annotations.NullMarked;
