package io.millrace.coordination.zookeeper;

import io.millrace.coordination.znode.Watch;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * ZooKeeper's watch of one path, shared by all its subscribers: persistent, or plain ones that are set again after each event. The callers
 * are notified when the watch is set, so what changed between an event, or their last read, and that moment does not go unnoticed. Called
 * by ZooKeeper's event thread, but for the arming.
 */
final class PathWatch implements Watcher {
    /**
     * To watch a znode's children in the plain way is to list them. Beyond this many that is not done: it costs too much for each new
     * child, and in the end the answer would be larger than a connection allows. Subscribers also poll from time to time; the first poll
     * that finds fewer sets the watch again.
     */
    static final int MAX_LISTED = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(PathWatch.class);

    private final String path;
    private final List<Callback> callbacks = new CopyOnWriteArrayList<>();
    /** Where plain watches are set again; null while the watch is persistent. */
    private volatile @Nullable ZooKeeper plainAt;
    private volatile int childCount;
    /** Whether the children are not watched as there are too many. */
    private final AtomicBoolean isTooLong = new AtomicBoolean();

    /** @param path as ZooKeeper knows it */
    PathWatch(String path) {
        this.path = path;
    }

    Watch add(Runnable onChange) {
        Callback callback = new Callback(onChange);
        callbacks.add(callback);
        return () -> callbacks.remove(callback);
    }

    /** For a server that knows persistent watches. Harmless to repeat. */
    void armPersistent(ZooKeeper zooKeeper) {
        if (callbacks.isEmpty()) {
            return;
        }
        plainAt = null;
        zooKeeper.addWatch(path, this, AddWatchMode.PERSISTENT, (rc, _, _) -> armed(rc), null);
    }

    /** For any server. Harmless to repeat. */
    void armPlain(ZooKeeper zooKeeper) {
        if (callbacks.isEmpty()) {
            return;
        }
        plainAt = zooKeeper;
        armNode(zooKeeper, true);
    }

    /** Watches for the znode's creation, deletion and writes. */
    private void armNode(ZooKeeper zooKeeper, boolean withChildren) {
        zooKeeper.exists(path, this, (rc, _, _, stat) -> {
            if (rc == Code.OK.intValue() && withChildren) {
                childCount = stat.getNumChildren();
                armChildren(zooKeeper);
            } else {
                armed(rc == Code.NONODE.intValue() ? Code.OK.intValue() : rc);
            }
        }, null);
    }

    private void armChildren(ZooKeeper zooKeeper) {
        if (childCount > MAX_LISTED) {
            isTooLong.set(true);
            fire();
            return;
        }
        zooKeeper.getChildren(path, this, (rc, _, _, _, stat) -> {
            if (rc == Code.OK.intValue()) {
                childCount = stat.getNumChildren();
            }
            // Deleted since it was seen: the watch of the node reports that, too.
            armed(rc == Code.NONODE.intValue() ? Code.OK.intValue() : rc);
        }, null);
    }

    /** Takes the number of children that a caller has seen. Any thread. */
    void seen(int count) {
        ZooKeeper plain = plainAt;
        if (plain != null && count <= MAX_LISTED && isTooLong.compareAndSet(true, false)) {
            childCount = count;
            armChildren(plain);
        }
    }

    private void armed(int rc) {
        if (rc == Code.OK.intValue()) {
            fire();
        } else {
            LOG.debug("watch of {} not set, the next connection does it: code {}", path, rc);
        }
    }

    @Override
    public void process(WatchedEvent event) {
        ZooKeeper plain = plainAt;
        switch (event.getType()) {
            case None -> {
                // Connection events are passed to session listeners, and by fireAll.
            }
            case NodeCreated, NodeDeleted -> again(plain, zooKeeper -> armNode(zooKeeper, true));
            case NodeDataChanged -> again(plain, zooKeeper -> armNode(zooKeeper, false));
            case NodeChildrenChanged -> again(plain, this::armChildren);
            case DataWatchRemoved, ChildWatchRemoved, PersistentWatchRemoved ->
                LOG.debug("{} is not watched now", path);
        }
    }

    private void again(@Nullable ZooKeeper plain, Consumer<ZooKeeper> arm) {
        if (plain == null) {
            fire();
        } else if (!callbacks.isEmpty()) {
            arm.accept(plain);
        }
    }

    void fire() {
        for (Callback callback : callbacks) {
            try {
                callback.onChange.run();
            } catch (RuntimeException e) {
                LOG.error("a watch's callback failed; it must only enqueue", e);
            }
        }
    }

    /** Compared by identity: the same callback may be registered twice, and is then closed one by one. */
    private static final class Callback {
        private final Runnable onChange;

        Callback(Runnable onChange) {
            this.onChange = onChange;
        }
    }
}
