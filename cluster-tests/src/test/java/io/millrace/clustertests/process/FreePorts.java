package io.millrace.clustertests.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds ports to listen on, below the ranges from which operating systems and other tests take theirs, so that a process that ends and
 * comes back finds its port still free. Test processes that run at the same time have a block of ports each. Owned by one thread.
 */
public final class FreePorts {
    private static final int FIRST = 2_304;
    private static final int END = 7_936;
    private static final int BLOCK_SIZE = 256;
    private static final int TRIES = 2_000;
    /** Listens on the first port of this process's block for as long as the process lives. */
    private static final ServerSocket CLAIM = claimBlock();

    private final Set<Integer> given = new HashSet<>();

    public int next() {
        int first = CLAIM.getLocalPort();
        for (int i = 0; i < TRIES; i++) {
            int port = ThreadLocalRandom.current().nextInt(first + 1, first + BLOCK_SIZE);
            if (!given.contains(port) && isFree(port)) {
                given.add(port);
                return port;
            }
        }
        throw new IllegalStateException(
                "no free port from " + first + " to " + (first + BLOCK_SIZE - 1) + " in " + TRIES + " tries");
    }

    private static ServerSocket claimBlock() {
        IllegalStateException none = new IllegalStateException("all blocks of ports from " + FIRST + " are taken");
        for (int first = FIRST; first < END; first += BLOCK_SIZE) {
            try {
                return new ServerSocket(first, 1, InetAddress.getLoopbackAddress());
            } catch (IOException taken) {
                none.addSuppressed(taken);
            }
        }
        throw none;
    }

    private static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
