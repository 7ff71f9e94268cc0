package io.millrace.coordination.ensemble;

import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/**
 * The child's standard output, which its node reads. A paused node must not block the server, so one thread writes, and lines are dropped
 * while the queue is full. Any thread.
 */
final class NodePipe {
    /** The first word of a line. It is followed by a space and the text. */
    enum Kind {
        STATUS, DEBUG, WARN, FATAL
    }

    private static final BlockingQueue<String> LINES = new ArrayBlockingQueue<>(1_000);
    private static final Duration LAST_LINE_TIMEOUT = Duration.ofSeconds(1);
    private static final PrintStream OUT = new PrintStream(new FileOutputStream(FileDescriptor.out), true,
            StandardCharsets.UTF_8);

    private NodePipe() {}

    /** ZooKeeper also prints, for example each file that it purges. That goes through the queue too. */
    static void open() {
        PrintStream printed = new PrintStream(new ByteArrayOutputStream() {
            @Override
            public synchronized void flush() {
                String text = toString(StandardCharsets.UTF_8).strip();
                reset();
                if (!text.isEmpty()) {
                    send(Kind.DEBUG, text);
                }
            }
        }, true, StandardCharsets.UTF_8);
        System.setOut(printed);
        System.setErr(printed);
        Thread.ofPlatform().daemon().name("node-pipe").start(() -> {
            try {
                while (true) {
                    OUT.println(LINES.take());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    static void send(Kind kind, String text) {
        var _ = LINES.offer(line(kind, text));
    }

    /** Ends the process, after a short attempt to tell the node why. ZooKeeper's files are valid at any instant. */
    static void halt(String why) {
        try {
            Thread.ofPlatform().daemon().start(() -> {
                for (String line = LINES.poll(); line != null; line = LINES.poll()) {
                    OUT.println(line);
                }
                OUT.println(line(Kind.FATAL, why));
            }).join(LAST_LINE_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            Runtime.getRuntime().halt(1);
        }
    }

    /** The exception and its causes, without their stack traces. */
    static String describe(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null ? failure.toString() : failure + ", caused by " + describe(cause);
    }

    private static String line(Kind kind, String text) {
        return kind + " " + text.replace('\n', ' ').replace('\r', ' ');
    }
}
