package io.millrace.storage.transfer;

import io.millrace.coordination.log.PartId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.DefaultFileRegion;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.stream.ChunkedNioFile;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** One connection. Owned by its event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // a write that fails closes the channel, and the peer asks again
final class TransferConnection extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Logger LOG = LoggerFactory.getLogger(TransferConnection.class);
    private static final int CHUNK_BYTES = 1 << 16;
    private static final int COPY_WAIT_MS = 50;

    private final String clusterId;
    private final TransferSource source;
    private final Executor checks;
    private final TransferGuard guard;
    private final SecretHandshake introduction;
    private final Duration introductionTimeout;
    private final PeerWarnings complaints;
    private final ConnectionPlaces places;
    private boolean hasAsked;

    TransferConnection(String clusterId, TransferSource source, Executor checks, TransferGuard guard,
            Duration introductionTimeout, PeerWarnings complaints, ConnectionPlaces places) {
        this.places = places;
        this.clusterId = clusterId;
        this.source = source;
        this.checks = checks;
        this.guard = guard;
        this.introduction = new SecretHandshake(guard.secretNow().get());
        this.introductionTimeout = introductionTimeout;
        this.complaints = complaints;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) throws Exception {
        ctx.executor().schedule(() -> {
            if (!hasAsked) {
                ctx.close();
            }
        }, introductionTimeout.toMillis(), TimeUnit.MILLISECONDS);
        super.channelActive(ctx);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf frame) throws SSLException {
        if (frame.readInt() != Frames.MAGIC || frame.readByte() != Frames.VERSION) {
            LOG.info("Disconnected {}: it does not speak the transfer protocol", ctx.channel().remoteAddress());
            ctx.close();
            return;
        }
        byte type = frame.readByte();
        int length = frame.readInt();
        int idLength = frame.readableBytes() >= 2 ? frame.readUnsignedShort() : -1;
        if (idLength < 0 || !isRequest(type, length - 2 - idLength)) {
            refuse(ctx, Frames.NOT_UNDERSTOOD,
                    "request of type " + type + " with " + length + " bytes is not understood");
            return;
        }
        String asked = frame.readCharSequence(idLength, StandardCharsets.UTF_8).toString();
        Optional<RescueAcceptor> rescue = guard.door()
                .flatMap(CallAcceptor::rescue)
                .filter(_ -> asked.equals(RescueAcceptor.CLUSTER)
                        && (type == Frames.HELLO || type == Frames.PROOF || type == Frames.OPEN_CALLS));
        if (!asked.equals(clusterId) && rescue.isEmpty()) {
            refuse(ctx, Frames.WRONG_CLUSTER, "the node there does not belong to cluster " + asked);
            return;
        }
        switch (type) {
            case Frames.HELLO -> challenge(ctx, asked, frame);
            case Frames.PROOF -> prove(ctx, frame);
            default -> serve(ctx, type, frame, rescue);
        }
    }

    /** Without a secret, HELLO and PROOF are refused as not understood, so the client sees the same as from an earlier release. */
    private boolean isRequest(byte type, int argumentBytes) {
        return switch (type) {
            case Frames.GET_PART -> argumentBytes == 24;
            case Frames.GET_STATE, Frames.GET_HOLDINGS -> argumentBytes == 16;
            case Frames.HAS_COPY -> argumentBytes > CopyQuestion.FIXED_BYTES;
            case Frames.OPEN_CALLS -> guard.door().isPresent() && argumentBytes > 0;
            case Frames.HELLO -> introduction.isSecretKnown() && argumentBytes == ClusterSecret.NONCE_BYTES;
            case Frames.PROOF -> introduction.isSecretKnown() && argumentBytes % ClusterSecret.CODE_BYTES == 1;
            default -> false;
        };
    }

    private void challenge(ChannelHandlerContext ctx, String asked, ByteBuf nonce) {
        byte[] mine = introduction.hello(asked, nonce);
        ctx.writeAndFlush(frame(ctx, Frames.CHALLENGE, mine.length).writeBytes(mine));
    }

    private void prove(ChannelHandlerContext ctx, ByteBuf codes) {
        SecretHandshake.Shared shared = introduction.prove(codes);
        if (shared == null) {
            distrust(ctx, "has another secret (interserver_http_credentials) than");
            return;
        }
        ctx.writeAndFlush(frame(ctx, Frames.PROVEN, 1 + shared.code().length)
                .writeByte(shared.index())
                .writeBytes(shared.code()));
    }

    private void distrust(ChannelHandlerContext ctx, String how) {
        String host = host(ctx);
        complaints.tell(host, "Not sending parts to " + host + ": the node there " + how + " this one");
        refuse(ctx, Frames.NOT_PROVEN, "this node " + how + " the node at " + ctx.channel().localAddress()
                + ", which refuses to send parts. Both need the same user and"
                + " password, as the current ones or in 'old'");
    }

    private static String host(ChannelHandlerContext ctx) {
        return ctx.channel().remoteAddress() instanceof InetSocketAddress address ? address.getHostString() : "";
    }

    private void serve(ChannelHandlerContext ctx, byte type, ByteBuf frame, Optional<RescueAcceptor> rescue)
            throws SSLException {
        if (!introduction.isTrusted()) {
            distrust(ctx, "sends no secret (interserver_http_credentials) to");
            return;
        }
        if (!introduction.isProven() && !showsCertificateOfNode(ctx)) {
            distrust(ctx, "shows a client's certificate, and no secret (interserver_http_credentials), to");
            return;
        }
        hasAsked = true;
        if (type == Frames.OPEN_CALLS) {
            openCalls(ctx, guard.door().orElseThrow(), rescue, ByteBufUtil.getBytes(frame));
            return;
        }
        if (type == Frames.HAS_COPY) {
            confirmCopy(ctx, CopyQuestion.decode(frame.nioBuffer()), COPY_WAIT_MS);
            return;
        }
        long high = frame.readLong();
        long low = frame.readLong();
        if (type == Frames.GET_STATE) {
            sendState(ctx, new UUID(high, low), source::state);
        } else if (type == Frames.GET_HOLDINGS) {
            sendState(ctx, new UUID(high, low), source::holdings);
        } else {
            sendPart(ctx, new PartId(high, low), frame.readLong());
        }
    }

    /** True on a plain port. */
    private boolean showsCertificateOfNode(ChannelHandlerContext ctx) throws SSLException {
        SslHandler tls = ctx.pipeline().get(SslHandler.class);
        return tls == null || guard.isOfNode((X509Certificate) tls.engine().getSession().getPeerCertificates()[0]);
    }

    private void openCalls(ChannelHandlerContext ctx, CallAcceptor door, Optional<RescueAcceptor> rescue,
            byte[] shown) {
        if (rescue.isPresent() && !rescue.get().opensFor(shown)) {
            refuse(ctx, Frames.FAILED, "the node there has an empty data directory, or that of another cluster");
        } else if (rescue.isEmpty() && !door.opensFor(shown)) {
            refuse(ctx, Frames.FAILED, "another process listens there now");
        } else if (!places.moveToCalls(ctx.channel())) {
            refuse(ctx, Frames.FAILED, "it has " + ConnectionPlaces.FOR_CALLS + " connections for calls already");
        } else {
            ctx.writeAndFlush(frame(ctx, Frames.CALLS_OPEN, 0));
            CalleeConnection.takeOver(ctx.channel(), rescue.map(RescueAcceptor::calls).orElse(door.calls()));
        }
    }

    /** The rows are usually on their way, and a short wait here is cheaper than another connection. */
    private void confirmCopy(ChannelHandlerContext ctx, CopyQuestion question, int leftMs) {
        boolean isHere = source.holds(question);
        if (isHere || leftMs == 0) {
            ctx.writeAndFlush(frame(ctx, Frames.COPY, 1).writeBoolean(isHere));
        } else {
            ctx.executor().schedule(() -> confirmCopy(ctx, question, leftMs - 1), 1, TimeUnit.MILLISECONDS);
        }
    }

    private void sendPart(ChannelHandlerContext ctx, PartId part, long offset) {
        Optional<ServedFile> found = source.part(part);
        if (found.isEmpty() && source.isCovered(part)) {
            refuse(ctx, Frames.COVERED, "part " + part + " is not here, but its source parts are");
            return;
        }
        if (found.isEmpty()) {
            refuse(ctx, Frames.NOT_HERE, "part " + part + " is not here");
            return;
        }
        ServedFile served = found.get();
        long size = served.sizeBytes();
        if (offset < 0 || offset > size) {
            served.close();
            refuse(ctx, Frames.NOT_UNDERSTOOD, "offset " + offset + " of part " + part + " of " + size + " bytes");
            return;
        }
        Optional<Path> file = served.file();
        if (file.isEmpty()) {
            served.close();
            refuse(ctx, Frames.FAILED, "part " + part + " is not in a file that could be sent");
            return;
        }
        try {
            checks.execute(() -> verifyAndSend(ctx, part, served, file.get(), offset));
        } catch (RejectedExecutionException e) {
            served.close();
            refuse(ctx, Frames.FAILED, "too many concurrent part requests");
        }
    }

    /** A copy that is damaged here must not go out; reading it all is too slow for an event loop. */
    private void verifyAndSend(ChannelHandlerContext ctx, PartId part, ServedFile served, Path file, long offset) {
        try {
            served.verify();
            ctx.executor().execute(() -> sendFile(ctx, part, served, file, offset));
        } catch (RuntimeException e) {
            served.close();
            LOG.warn("Part {} is not sent to {}: {}", part, ctx.channel().remoteAddress(), e.getMessage());
            ctx.executor()
                    .execute(() -> refuse(ctx, Frames.FAILED, "part " + part + " cannot be sent: "
                            + e.getMessage()));
        }
    }

    private void sendFile(ChannelHandlerContext ctx, PartId part, ServedFile served, Path file,
            long offset) {
        long size = served.sizeBytes();
        byte[] checksum = Frames.utf8(served.fileChecksum());
        ByteBuf header = frame(ctx, Frames.PART, 8 + 8 + 2 + checksum.length);
        header.writeLong(size).writeLong(offset).writeShort(checksum.length).writeBytes(checksum);
        ctx.write(header);
        Object bytes;
        try {
            bytes = bytes(file, offset, size - offset);
        } catch (IOException e) {
            served.close();
            LOG.warn("Part {} cannot be sent to {}: {}", part, ctx.channel().remoteAddress(), String.valueOf(e));
            ctx.close();
            return;
        }
        ctx.writeAndFlush(bytes)
                .addListener(sent -> {
                    served.close();
                    if (!sent.isSuccess()) {
                        boolean isLost = sent.cause() instanceof NoSuchFileException;
                        // A receiver ends long transfers by itself, and reports those that failed.
                        LOG.atLevel(isLost ? Level.WARN : Level.INFO)
                                .log("Sending part {} to {} broke{}: {}", part, ctx.channel().remoteAddress(),
                                        isLost ? ", its file is gone" : "", String.valueOf(sent.cause()));
                        ctx.close();
                    }
                });
    }

    /** On the plain port the kernel sends the file, opened by its path when it is due; with TLS the bytes pass through this process. */
    private Object bytes(Path file, long offset, long length) throws IOException {
        if (guard.tls().isEmpty()) {
            return new DefaultFileRegion(file.toFile(), offset, length);
        }
        FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        try {
            return new ChunkedNioFile(channel, offset, length, CHUNK_BYTES);
        } catch (IllegalArgumentException e) {
            channel.close();
            throw e;
        }
    }

    private void sendState(ChannelHandlerContext ctx, UUID table, Function<UUID, Optional<TableState>> states) {
        Optional<TableState> found = states.apply(table);
        if (found.isEmpty()) {
            refuse(ctx, Frames.NOT_HERE, "table " + table + " is not here, or not complete yet");
            return;
        }
        TableState state = found.get();
        byte[] hash = Frames.utf8(state.stateHash());
        byte[] mutations = state.mutations().encode();
        ByteBuf header = frame(ctx, Frames.STATE, 8 + 4 + 2 + hash.length + mutations.length);
        header.writeLong(state.appliedIndex())
                .writeInt(state.parts().size())
                .writeShort(hash.length)
                .writeBytes(hash)
                .writeBytes(mutations);
        ctx.write(header);
        for (byte[] part : state.parts()) {
            ctx.write(frame(ctx, Frames.STATE_PART, part.length).writeBytes(part));
        }
        ctx.flush();
    }

    private static void refuse(ChannelHandlerContext ctx, byte reason, String message) {
        byte[] text = Frames.utf8(message);
        ByteBuf frame = frame(ctx, Frames.REFUSED, 1 + 2 + text.length);
        frame.writeByte(reason).writeShort(text.length).writeBytes(text);
        ChannelFuture sent = ctx.writeAndFlush(frame);
        if (reason != Frames.NOT_HERE && reason != Frames.COVERED) {
            sent.addListener(ChannelFutureListener.CLOSE);
        }
    }

    private static ByteBuf frame(ChannelHandlerContext ctx, byte type, int payloadBytes) {
        return ctx.alloc()
                .buffer(Frames.HEADER_BYTES + payloadBytes)
                .writeInt(Frames.MAGIC)
                .writeByte(Frames.VERSION)
                .writeByte(type)
                .writeInt(payloadBytes);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (event instanceof IdleStateEvent) {
            ctx.close();
        } else if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                ctx.writeAndFlush(frame(ctx, Frames.WELCOME, 0));
            }
        } else {
            super.userEventTriggered(ctx, event);
        }
    }

    /** A certificate that is not accepted is logged once for each host; the client tries again and again. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof DecoderException && cause.getCause() instanceof SSLException refused) {
            complaints.tell(host(ctx), "Not sending parts to " + host(ctx) + ", TLS failed: " + refused.getMessage()
                    + ". Its certificate must be valid and signed by an authority in caConfig (openSSL.server)."
                    + " If it is, the network may have damaged the connection");
            ctx.close();
            return;
        }
        LOG.info("Disconnected {}: {}", ctx.channel().remoteAddress(), String.valueOf(cause));
        ctx.close();
    }
}
