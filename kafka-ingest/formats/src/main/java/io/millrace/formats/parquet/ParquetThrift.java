package io.millrace.formats.parquet;

import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.UnpackBudget;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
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

    private final UnpackBudget budget;
    private final ByteBuffer data;
    private final ByteArrayInputStream stream;
    private int depth;

    private ParquetThrift(ByteBuffer data, ByteArrayInputStream in, UnpackBudget budget) throws TException {
        super(new TIOStreamTransport(in), in.available(), in.available());
        this.budget = budget;
        this.data = data;
        this.stream = in;
    }

    static void read(ByteBuffer in, TBase<?, ?> into, UnpackBudget budget) {
        var stream = new ByteArrayInputStream(in.array(), in.arrayOffset() + in.position(), in.remaining());
        try {
            into.read(new ParquetThrift(in, stream, budget));
        } catch (TException e) {
            throw new UserException(ErrorCode.INCORRECT_DATA,
                    "Invalid data: cannot parse the " + (into instanceof PageHeader ? "header of a page" : "metadata"),
                    e);
        }
        in.position(in.limit() - stream.available());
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
        budget.reserve(sizeBytes);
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
    public ByteBuffer readBinary() throws TException {
        data.position(data.limit() - stream.available());
        ByteBuffer value = ColumnarBytes.take(data, ParquetIntegers.varint(data));
        try {
            stream.skipNBytes((long) stream.available() - data.remaining());
        } catch (IOException e) {
            throw new TException(e);
        }
        return value;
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
