package io.millrace.jmh;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.RowDecoder;
import io.millrace.jmh.stage.Stages;
import io.millrace.jmh.workload.EncodedEvents;
import io.millrace.jmh.workload.Messages;
import io.millrace.values.type.Schema;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.LongStream;

/** The upper bound that parsing sets: decoding the same events into columns and dropping them, warm, on one thread of this process. */
final class DecodeAlone {
    private static final double WARM_UP_CPU_SECONDS = 3;
    private static final double MEASURED_CPU_SECONDS = 3;
    private static final int BLOCKS = 4;

    private DecodeAlone() {}

    /** Rows per CPU-second of the calling thread. */
    static double rowsPerCpuSecond(EncodedEvents events) {
        List<Messages> blocks = LongStream.range(0, BLOCKS)
                .mapToObj(i -> Messages.of(events.messages(), i * Stages.BLOCK_ROWS, Stages.BLOCK_ROWS))
                .toList();
        Schema schema = events.workload().schema();
        RowDecoder decoder = InputFormats.decoder(events.format(), schema, events.formatSettings());
        IntSupplier pass = () -> {
            int rows = 0;
            for (Messages messages : blocks) {
                BlockBuilder block = new BlockBuilder(schema, messages.count());
                for (int i = 0; i < messages.count(); i++) {
                    decoder.decode(messages.bytes(), messages.start(i), messages.length(i), block);
                }
                rows += block.build().rowCount();
            }
            return rows;
        };
        decode(pass, WARM_UP_CPU_SECONDS);
        return decode(pass, MEASURED_CPU_SECONDS);
    }

    private static double decode(IntSupplier pass, double forSeconds) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long startNs = threads.getCurrentThreadCpuTime();
        long rows = 0;
        double seconds;
        do {
            rows += pass.getAsInt();
            seconds = (threads.getCurrentThreadCpuTime() - startNs) / 1e9;
        } while (seconds < forSeconds);
        return rows / seconds;
    }
}
