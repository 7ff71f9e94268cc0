package io.millrace.formats.parquet;

import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.InputSection;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.apache.parquet.format.PageHeader;
import shaded.parquet.org.apache.thrift.TBase;
import shaded.parquet.org.apache.thrift.TException;
import shaded.parquet.org.apache.thrift.protocol.TCompactProtocol;
import shaded.parquet.org.apache.thrift.protocol.TList;
import shaded.parquet.org.apache.thrift.protocol.TMap;
import shaded.parquet.org.apache.thrift.protocol.TStruct;
import shaded.parquet.org.apache.thrift.transport.TIOStreamTransport;

/** Thrift's compact protocol, with limits on nesting and memory. */
final class ParquetThrift extends TCompactProtocol {
    private static final int STRUCT_BYTES = 96;
    private static final int ELEMENT_BYTES = 32;

    private final InputSection data;
    private int depth;

    private ParquetThrift(InputSection data, int maxLength) throws TException {
        super(new TIOStreamTransport(streamOf(data)), maxLength, maxLength);
        this.data = data;
    }

    private static InputStream streamOf(InputSection data) {
        return new InputStream() {
            @Override
            public int read() {
                return data.remaining() > 0 ? data.nextByte() : -1;
            }

            @Override
            public int read(byte[] target, int from, int length) {
                int count = (int) Math.min(length, data.remaining());
                for (int i = 0; i < count; i++) {
                    target[from + i] = (byte) data.nextByte();
                }
                return count == 0 && length > 0 ? -1 : count;
            }
        };
    }

    /** Moves past what it reads. */
    static void read(InputSection in, TBase<?, ?> into) {
        try {
            into.read(new ParquetThrift(in, (int) Math.min(in.remaining(), Integer.MAX_VALUE)));
        } catch (TException e) {
            throw new UserException(ErrorCode.INCORRECT_DATA,
                    "Invalid data: cannot parse the " + (into instanceof PageHeader ? "header of a page" : "metadata"),
                    e);
        }
    }

    static byte[] encode(TBase<?, ?> value) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            value.write(new TCompactProtocol(new TIOStreamTransport(out)));
        } catch (TException e) {
            throw new IllegalStateException("incomplete Parquet metadata", e);
        }
        return out.toByteArray();
    }

    private void enter(long sizeBytes) {
        ColumnarBytes.upTo(ColumnarBytes.MAX_DEPTH, ++depth, "the depth of the metadata");
        data.budget().reserve(sizeBytes);
    }

    @Override
    public TStruct readStructBegin() throws TException {
        enter(STRUCT_BYTES);
        return super.readStructBegin();
    }

    @Override
    public void readStructEnd() throws TException {
        depth--;
        super.readStructEnd();
    }

    /** The library applies no limit to this length. */
    @Override
    public ByteBuffer readBinary() {
        long length = 0;
        for (int shift = 0, next = 0x80; next >= 0x80; shift += 7) {
            ColumnarBytes.require(shift < Integer.SIZE, "a length has more than 32 bits");
            next = data.nextByte();
            length |= (next & 0x7FL) << shift;
        }
        return data.take(length);
    }

    /** Also called for sets. */
    @Override
    public TList readListBegin() throws TException {
        TList list = super.readListBegin();
        enter((long) list.size * ELEMENT_BYTES);
        return list;
    }

    @Override
    public void readListEnd() {
        depth--;
    }

    @Override
    public TMap readMapBegin() throws TException {
        throw new TException("Parquet metadata has no maps");
    }
}
