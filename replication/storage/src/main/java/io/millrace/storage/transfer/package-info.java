/**
 * Parts, table states and {@linkplain io.millrace.storage.call calls} between nodes, over one TCP port.
 *
 * <h2>Terms</h2> A <i>request</i> asks for the bytes of one part, or for the state of one table: its part set at an applied
 * index. One request at a time travels on a connection; the client closes it when it has what it wants. With TLS, or if the
 * connection took 20 ms or more to open, it keeps it for further requests, for up to 30 s.
 *
 * <h2>Layout</h2> Numbers are big-endian. Every frame, in both directions:
 *
 * <pre>
 * magic u32 = 0x4D4C5452 ("MLTR") | version u8 = 1 | type u8 | length u32 | payload
 *
 * 1 GET_PART    cluster id (u16 + UTF-8) | part id, 16 bytes | offset u64
 * 2 GET_STATE   cluster id (u16 + UTF-8) | table id, 16 bytes
 * 3 PART        total length u64 | offset u64 | file checksum (u16 + UTF-8); then, outside any frame, the file's bytes from
 *               the offset to its end, as they are on disk
 * 4 STATE       applied index i64 | part count u32 | state hash (u16 + UTF-8) | list of mutations, if any (level 4);
 *               then part count frames of type 5
 * 5 STATE_PART  one encoded part record
 * 6 REFUSED     reason u8 (1 not here, 2 wrong cluster, 3 not understood, 4 failed, 5 not proven, 6 not here but covered by
 *               stand-ins; an unknown reason means failed) | text (u16 + UTF-8)
 * 7 HELLO       cluster id (u16 + UTF-8) | client's nonce, 32 bytes
 * 8 CHALLENGE   server's nonce, 32 bytes
 * 9 PROOF       cluster id (u16 + UTF-8) | count u8 | count codes of the client, 32 bytes each
 * 10 PROVEN     index u8 of the client's code that the server knows | the server's code, 32 bytes
 * 11 WELCOME    nothing: the server accepts the client's certificate
 * 12 GET_HOLDINGS  as GET_STATE (format level 4); the answer lists what {@link TransferSource#holdings} gives
 * 20 HAS_COPY   cluster id (u16 + UTF-8) | table id, 16 bytes | first block i64 | last block i64 | replica (UTF-8); format level 4
 * 21 COPY       u8: 1 if that replica holds all rows of the blocks; 0 if it still does not after about 50 ms
 * 30 OPEN_CALLS cluster id (u16 + UTF-8) | the server's instance id (UTF-8); format level 7
 *               with the cluster id "rescue": an address and keys, separated by spaces (RescueAcceptor)
 * 31 CALLS_OPEN nothing. From now on the connection carries one call after the other, in these frames alone. Each begins with
 *               call number u32 | value u32; a frame of an earlier call is dropped. Within the bodies numbers are little-endian,
 *               and a text is i32 + UTF-8
 * 32 CALL       caller | service | DDL index i64 | timeout in ms i64
 * 33 PIECE      value: the length of the message; at most 128 KiB of it
 * 34 TAKEN      value: the bytes of the messages that were taken, and 64 for each
 * 35 END        error code i32 (-1 lost, -2 retriable) | text
 * 36 BEAT       after 2 s without another frame; 10 s without any frame end the connection
 * </pre>
 *
 * On the port with TLS the same frames travel inside it, and both sides show certificates. There the server speaks first, by
 * WELCOME: in TLS 1.3 the client's handshake is over before the server has looked at its certificate, and a client that had
 * begun to write would find a broken connection in place of the reason.
 *
 * <h2>Steps</h2> A node that has a secret begins each connection with them; one without begins with its request.
 *
 * <ol>
 * <li>The client sends HELLO, the server answers CHALLENGE. A server without a secret, or of an earlier release, refuses HELLO as
 * not understood and closes.
 * <li>The client sends PROOF: for each credential that it knows, HMAC-SHA-256 with the password as key over {@code CLIENT}, the
 * cluster id and the user, a zero byte behind each, then the client's nonce and the server's.
 * <li>The server looks for a code of its own credentials, answers PROVEN with the same code over {@code SERVER}, and serves.
 * Knowing none, it refuses as not proven.
 * </ol>
 *
 * <h2>Guarantees</h2> On the plain port the kernel sends the part's own file (sendfile); a copy is the same bytes. The server reads and
 * compares the whole file first: a copy that is damaged there is refused (failed) and quarantined. Nothing received is trusted: the reader
 * compares length and file checksum, and the store the bytes, before a part is taken in. A transfer that broke goes on at the byte where it
 * stopped. No frame is longer than {@link io.millrace.storage.transfer.Frames#MAX_PAYLOAD_BYTES}; a peer that sends malformed frames is cut
 * off. A peer that sends nothing for the stall timeout is abandoned; a client that has not asked for anything within 10 s is cut off, and
 * connections are bounded. The secret itself is never sent, and a code is of no use on another connection; without TLS, an attacker who can
 * alter the traffic can still do so after the proof.
 *
 * <h2>After a crash</h2> If the server crashes, the client's connection breaks and it asks another replica. If the client does, the store
 * removes the received bytes at its next start.
 */
@NullMarked
package io.millrace.storage.transfer;

import org.jspecify.annotations.NullMarked;
