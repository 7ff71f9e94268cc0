package io.millrace.server.link;

import io.millrace.coordination.link.LinkReport;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.Loops;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out whether the disk takes new rows. The thread {@code disk-probe} writes to it, and may hang with it. Any thread may ask. */
final class DiskProbe {
    private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);
    private static final Duration INTERVAL = Duration.ofSeconds(3);
    /** A busy disk may take some seconds for a sync. */
    private static final Duration LONGEST_WRITE = Duration.ofSeconds(15);

    private final Path file;
    private final BooleanSupplier isFull;
    private final Ticker ticker;
    private volatile boolean wasFull;
    /** Empty between two writes. */
    private volatile Optional<Deadline> write = Optional.empty();

    /** @param isFull may hang with the disk */
    DiskProbe(Path directory, BooleanSupplier isFull, Ticker ticker) {
        this.file = directory.resolve("disk_probe");
        this.isFull = isFull;
        this.ticker = ticker;
    }

    /** @param isNeeded whether there is another node that could take over */
    Loop start(Loops loops, BooleanSupplier isNeeded) {
        return loops.create(
                LoopSpec.of("disk-probe", "checking that the disk finishes writes", OnFailure.RETRY, INTERVAL), _ -> {
                    wasFull = isNeeded.getAsBoolean() && probe();
                }).start();
    }

    /** Returns whether the disk is full. A write that fails says as much about new rows. */
    private boolean probe() {
        write = Optional.of(Deadline.after(ticker, LONGEST_WRITE));
        try {
            Files.write(file, new byte[1], StandardOpenOption.CREATE, StandardOpenOption.WRITE,
                    StandardOpenOption.DSYNC,
                    StandardOpenOption.DELETE_ON_CLOSE);
            return isFull.getAsBoolean();
        } catch (IOException e) {
            LOG.debug("{} cannot be written: {}", file, e.toString());
            return true;
        } finally {
            write = Optional.empty();
        }
    }

    LinkReport.Disk state() {
        if (write.filter(Deadline::isPassed).isPresent()) {
            return LinkReport.Disk.HANGING;
        }
        return wasFull ? LinkReport.Disk.FULL : LinkReport.Disk.WELL;
    }
}
