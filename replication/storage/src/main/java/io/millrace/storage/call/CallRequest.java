package io.millrace.storage.call;

import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;

/**
 * What a call begins with (step 1).
 *
 * @param ddlIndex   the last statement of the DDL log that the caller has applied
 * @param timeoutMs how long the callee may wait at its gates
 */
public record CallRequest(String caller, String service, long ddlIndex, long timeoutMs) {
    public byte[] encode() {
        ByteWriter out = new ByteWriter(64);
        out.text(caller);
        out.text(service);
        out.i64(ddlIndex);
        out.i64(timeoutMs);
        return out.copyBytes();
    }

    public static CallRequest decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        return new CallRequest(in.text(), in.text(), in.i64(), in.i64());
    }
}
