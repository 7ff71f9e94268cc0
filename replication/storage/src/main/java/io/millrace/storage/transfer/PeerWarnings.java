package io.millrace.storage.transfer;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs what is wrong with a peer once, not with every try; again when it changed, or was right in between. For any thread. */
final class PeerWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(PeerWarnings.class);
    private static final int MAX_PEERS = 1000;

    private final Map<String, String> told = Collections.synchronizedMap(new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, String> eldest) {
            return size() > MAX_PEERS;
        }
    });

    void tell(String peer, String what) {
        if (!what.equals(told.put(peer, what))) {
            LOG.warn("{} (told once)", what);
        }
    }

    void settled(String peer) {
        if (!told.isEmpty()) {
            told.remove(peer);
        }
    }
}
