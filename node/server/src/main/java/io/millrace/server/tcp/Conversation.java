package io.millrace.server.tcp;

import io.millrace.database.session.ClientFacts;
import io.millrace.database.session.QueryService;
import io.millrace.database.session.Session;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.login.Verdict;
import io.millrace.server.wire.ClientGoneException;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One connection from Hello to its end. Owned by its virtual thread; any thread may call {@link #endWhenIdle}. */
final class Conversation implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(Conversation.class);
    private static final String WRONG_PORT = "HTTP/1.0 400 Bad Request\r\n\r\nThis port is for the native protocol. Send HTTP to http_port, usually 8123.\r\n";

    private final TcpSocket socket;
    private final PacketInput in;
    private final TcpServices services;
    private final Executor workers;
    /** For queries that bring none. */
    private String quotaKey = "";
    private QueryService.Place place = QueryService.Place.NONE;
    /** Guarded by this, as is the next. */
    private boolean isBusy;
    private boolean isEnding;

    Conversation(TcpSocket socket, TcpServices services, Executor workers) {
        this.socket = socket;
        this.in = socket.input();
        this.services = services;
        this.workers = workers;
    }

    @Override
    public void run() {
        boolean isOrderly = false;
        try {
            try {
                isOrderly = converse();
            } catch (UserException e) {
                LOG.debug("connection from {} ends", socket.clientAddress(), e);
                socket.send(ServerPackets.exception(e));
            }
        } catch (ClientGoneException | RejectedExecutionException e) {
            LOG.debug("connection from {} ends: {}", socket.clientAddress(), e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            socket.finish(!isOrderly);
        }
    }

    /** @return whether it ended between two requests */
    private boolean converse() throws InterruptedException {
        NodeConfig config = services.config().get();
        Future<?> tooSlow = socket.closeAfter(config.http().headTimeout());
        if (!awaitPacket()) {
            return true;
        }
        if (Character.isUpperCase(in.feed().peek())) {
            ByteSink answer = new ByteSink(0);
            answer.put(WRONG_PORT);
            socket.send(answer);
            return false;
        }
        // step 1
        ClientHello hello = ClientHello.read(in);
        tooSlow.cancel(false);
        ClientFacts client = new ClientFacts(ClientFacts.Interface.TCP, socket.clientAddress(), hello.clientName(), "",
                "",
                "");
        Verdict.Known user = admit(
                services.authentication().logIn(hello.offer(socket.certificate()), client, () -> {}));
        Session session = new Session(hello.database().isEmpty() ? user.database() : hello.database());
        try {
            takePlace(user);
            session.client(client);
            if (!hello.database().isEmpty()) {
                services.queries().requireDatabase(hello.database(), user.principal(true));
            }
            socket.send(new ServerPackets(hello.revision()).hello(config.nodeName(), config.zone()));
            return serve(hello, user, session);
        } finally {
            place.close();
            session.end();
            services.authentication().logOut(user, client);
        }
    }

    /** A starting node answers Hello at once, and counts the session at a later query. */
    private void takePlace(Verdict.Known user) {
        if (place.equals(QueryService.Place.NONE)) {
            place = services.queries().connect(user.principal(true));
        }
    }

    private boolean serve(ClientHello hello, Verdict.Known user, Session session) throws InterruptedException {
        // Some clients send the addendum only with their first request.
        boolean lacksAddendum = hello.revision() >= Revisions.ADDENDUM;
        do {
            in.feed().shrink();
            TcpTimeouts timeouts = timeouts(user, session);
            socket.limitWaits(timeouts.idle(), timeouts.send());
            if (!awaitPacket() || !become(true)) {
                return true;
            }
            socket.limitWaits(timeouts.receive(), timeouts.send());
            if (lacksAddendum) {
                quotaKey = in.readName();
                lacksAddendum = false;
            } else if (!answer(in.readKind(), hello, user, session)) {
                return false;
            }
        } while (become(false));
        return true;
    }

    /** @return whether another packet can be read */
    private boolean answer(ClientPacket kind, ClientHello hello, Verdict.Known user, Session session)
            throws InterruptedException {
        return switch (kind) {
            // The user may have changed since, or its token or certificate may have expired.
            case QUERY ->
                new TcpStatement(socket, services, hello, confirm(hello, user, session), session).runOn(workers);
            case PING -> {
                socket.send(ServerPackets.of(ServerPackets.PONG));
                yield true;
            }
            case CANCEL -> true; // its statement is over
            case HELLO, DATA -> throw kind.unexpected(ClientPacket.QUERY);
        };
    }

    private boolean awaitPacket() {
        try {
            return in.feed().peek() >= 0;
        } catch (UserException e) {
            LOG.debug("idle connection from {} ends: {}", socket.clientAddress(), e.getMessage());
            return false;
        }
    }

    private Verdict.Known confirm(ClientHello hello, Verdict.Known before, Session session)
            throws InterruptedException {
        Verdict.Known known = admit(
                services.authentication().confirm(before, hello.offer(socket.certificate()), session.client()));
        takePlace(known);
        session.client(session.client().keyed(quotaKey, ""));
        return known;
    }

    private static Verdict.Known admit(Verdict verdict) throws InterruptedException {
        return switch (verdict) {
            case Verdict.Known known -> known;
            case Verdict.Refused refused -> {
                Thread.sleep(refused.delay());
                throw refused.why();
            }
        };
    }

    /** The timeouts of the configuration and the session. While a statement runs, its own settings hold. */
    private TcpTimeouts timeouts(Verdict.Known user, Session session) {
        return new TcpTimeouts(services.config().get().profile().with(user.settings()).with(session.settings()));
    }

    /** @return false if the conversation should end instead */
    private synchronized boolean become(boolean busy) {
        isBusy = busy;
        return !isEnding;
    }

    /** Lets a running statement finish, and takes no other. */
    synchronized void endWhenIdle() {
        isEnding = true;
        if (!isBusy) {
            socket.endInput();
        }
    }
}
