package io.millrace.coordination.zookeeper;

import io.millrace.coordination.znode.Watch;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One watch per path. A new session starts without watches, so they are set again after each reconnection; setting one that is there is
 * harmless. The watch of a path that nobody watches any more stays until the session ends or it fires: removing it could hit one that
 * was just added.
 * <p>
 * ZooKeeper knows persistent watches since 3.6, ClickHouse Keeper since the end of 2025. Servers that do not know them drop the
 * connection when asked, with or without an error. So each new connection is asked once, for the root, before any other is set, and the
 * first one before anything else is sent, as that would be lost with it. Once it is known, or likely, that there are none, no server is
 * asked again: plain watches work on every server, and only cost it more.
 */
final class Watches {
    /** One lost try proves nothing: a connection may be lost by chance just when it is asked. */
    private static final int ENOUGH_LOST_TRIES = 2;

    private static final Logger LOG = LoggerFactory.getLogger(Watches.class);

    private enum Kind {
        NOT_KNOWN, PERSISTENT, PLAIN
    }

    private final UnaryOperator<String> toAbsolute;
    private final Map<String, PathWatch> byPath = new ConcurrentHashMap<>();
    private volatile Kind kind = Kind.NOT_KNOWN;
    private final CountDownLatch knownOnce = new CountDownLatch(1);
    /** In a row. */
    private final AtomicInteger lostTries = new AtomicInteger();

    Watches(UnaryOperator<String> toAbsolute) {
        this.toAbsolute = toAbsolute;
    }

    Watch add(String path, Runnable onChange) {
        return byPath.computeIfAbsent(path, _ -> new PathWatch(toAbsolute.apply(path))).add(onChange);
    }

    /** Sets all of them, on a connection that has none yet. */
    void armAll(ZooKeeper zooKeeper) {
        if (kind == Kind.PLAIN) {
            armPlain(zooKeeper);
            return;
        }
        kind = Kind.NOT_KNOWN; // it may be another server than before
        zooKeeper.addWatch(toAbsolute.apply("/"), _ -> {}, AddWatchMode.PERSISTENT,
                (rc, _, _) -> answered(zooKeeper, rc),
                null);
    }

    /** For connections that were closed for another reason than the request for a watch. */
    void forgetLostTries() {
        lostTries.set(0);
    }

    private void answered(ZooKeeper zooKeeper, int rc) {
        if (rc == Code.OK.intValue()) {
            lostTries.set(0);
            kind = Kind.PERSISTENT;
            knownOnce.countDown();
            byPath.values().forEach(watch -> watch.armPersistent(zooKeeper));
        } else if (isAnswer(rc)) {
            usePlain(zooKeeper, rc); // whatever the reason: all calls wait until one kind is known
        } else if (lostTries.incrementAndGet() >= ENOUGH_LOST_TRIES) {
            usePlain(zooKeeper, rc);
        }
    }

    /** Whether the server said anything. It may be a code that this client does not know. */
    private static boolean isAnswer(int rc) {
        return rc != Code.CONNECTIONLOSS.intValue() && rc != Code.SESSIONEXPIRED.intValue()
                && rc != Code.AUTHFAILED.intValue();
    }

    private void usePlain(ZooKeeper zooKeeper, int rc) {
        LOG.info("The ZooKeeper server does not support persistent watches (code {}); using one-time watches", rc);
        kind = Kind.PLAIN;
        armPlain(zooKeeper);
    }

    private void armPlain(ZooKeeper zooKeeper) {
        byPath.values().forEach(watch -> watch.armPlain(zooKeeper));
        // The server that was asked closes the connection, though it may answer: calls wait for the first answer after that.
        zooKeeper.exists(toAbsolute.apply("/"), false, (rc, _, _, _) -> {
            if (isAnswer(rc)) {
                knownOnce.countDown();
            }
        }, null);
    }

    /** Waits until the first server has shown which watches it supports; false if it took longer. */
    boolean awaitKind(Duration atMost) throws InterruptedException {
        return knownOnce.await(atMost.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Sets one that was added, unless {@link #armAll} is about to. */
    void arm(ZooKeeper zooKeeper, String path) {
        PathWatch watch = byPath.get(path);
        if (watch == null) {
            return;
        }
        switch (kind) {
            case NOT_KNOWN -> LOG.trace("{} is watched as soon as the server has answered", path);
            case PERSISTENT -> watch.armPersistent(zooKeeper);
            case PLAIN -> watch.armPlain(zooKeeper);
        }
    }

    /** A caller has seen how many children a znode has. */
    void seen(String path, int childCount) {
        PathWatch watch = byPath.get(path);
        if (watch != null) {
            watch.seen(childCount);
        }
    }

    void fireAll() {
        byPath.values().forEach(PathWatch::fire);
    }
}
