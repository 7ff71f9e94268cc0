package io.millrace.database.gauge;

import io.millrace.coordination.meter.Meters;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.OperatingSystemMXBean;
import java.lang.management.RuntimeMXBean;
import java.lang.management.ThreadMXBean;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The process: its memory, its Java, its disk. Any thread. */
public final class ProcessGauges {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessGauges.class);

    private ProcessGauges() {}

    /** @param data the node's data directory */
    public static void showIn(Meters meters, Path data) {
        java(meters);
        system(meters);
        LinuxGauges.showIn(meters);
        disk(meters, data);
    }

    private static void java(Meters meters) {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
        List<BufferPoolMXBean> buffers = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class);
        meters.gauge("millrace_heap_used_bytes", "Java's heap in use, garbage included.",
                () -> memory.getHeapMemoryUsage().getUsed());
        meters.gauge("ClickHouseMetrics_MemoryTracking", "Bytes of Java's heap in use, garbage included.",
                () -> memory.getHeapMemoryUsage().getUsed());
        meters.gauge("millrace_heap_limit_bytes", "Maximum size of the Java heap.",
                () -> memory.getHeapMemoryUsage().getMax());
        meters.gauge("millrace_buffers_bytes", "Buffers of connections and files, outside of the heap.",
                () -> buffers.stream()
                        .filter(pool -> pool.getName().equals("direct"))
                        .mapToLong(BufferPoolMXBean::getMemoryUsed)
                        .sum());
        meters.gauge("millrace_threads", "Threads of Java.", threads::getThreadCount);
        meters.gauges("millrace_gc_seconds_total", "Time spent on collecting garbage, by collector.",
                to -> collectors
                        .forEach(each -> to.value(each.getCollectionTime() / 1000.0, "collector", each.getName())));
        meters.gauges("millrace_gc_collections_total", "How often garbage was collected, by collector.",
                to -> collectors
                        .forEach(each -> to.value((double) each.getCollectionCount(), "collector", each.getName())));
    }

    private static void system(Meters meters) {
        RuntimeMXBean runtime = ManagementFactory.getRuntimeMXBean();
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        meters.gauge("ClickHouseAsyncMetrics_Uptime", "Seconds since the node was started.",
                () -> runtime.getUptime() / 1000.0);
        meters.gauge("ClickHouseAsyncMetrics_LoadAverage1",
                "System load average over one minute.",
                () -> system.getSystemLoadAverage() < 0 ? Double.NaN : system.getSystemLoadAverage());
        meters.gauge("ClickHouseAsyncMetrics_MemoryResident", "Memory of the process, in bytes.",
                LinuxGauges::residentBytes);
        if (system instanceof com.sun.management.OperatingSystemMXBean more) {
            meters.gauge("ClickHouseProfileEvents_OSCPUVirtualTimeMicroseconds", "Processor time of the process.",
                    () -> more.getProcessCpuTime() < 0 ? Double.NaN : Math.floor(more.getProcessCpuTime() / 1e3));
            meters.gauge("millrace_cpu_seconds_total", "Processor time of the process.",
                    () -> more.getProcessCpuTime() < 0 ? Double.NaN : more.getProcessCpuTime() / 1e9);
        }
    }

    private interface Size {
        long of(FileStore disk) throws IOException;
    }

    private static void disk(Meters meters, Path data) {
        disk(meters, data, "ClickHouseAsyncMetrics_DiskTotal_default", "Size of the data directory's disk, in bytes.",
                FileStore::getTotalSpace);
        disk(meters, data, "ClickHouseAsyncMetrics_DiskAvailable_default",
                "Bytes that the node can still write to the data directory's disk.", FileStore::getUsableSpace);
        disk(meters, data, "ClickHouseAsyncMetrics_DiskUsed_default",
                "Bytes used on the data directory's disk, by all programs.",
                disk -> disk.getTotalSpace() - disk.getUnallocatedSpace());
    }

    private static void disk(Meters meters, Path data, String name, String help, Size size) {
        meters.gauge(name, help, () -> {
            try {
                return (double) size.of(Files.getFileStore(data));
            } catch (IOException e) {
                LOG.debug("the disk of {} does not tell its size", data, e);
                return Double.NaN;
            }
        });
    }
}
