package com.facebook.presto.parquet;

import com.facebook.presto.common.type.DecimalType;
import com.facebook.presto.common.type.Type;
import com.facebook.presto.spi.PrestoException;
import com.facebook.presto.spi.StandardErrorCode;
import org.apache.parquet.schema.LogicalTypeAnnotation.*;

/** Takes the place of the class that pairs a column with that of a Parquet file. PrestoDB converts no unit between them. */
public class PrimitiveField extends Field {
    private final RichColumnDescriptor inFile;
    private final int number;

    public PrimitiveField(Type type, int repetition, int definition, boolean isRequired, RichColumnDescriptor inFile, int number) {
        super(type, repetition, definition, isRequired);
        this.inFile = inFile;
        this.number = number;
        if (isMisread(type, inFile.getPrimitiveType().getLogicalTypeAnnotation())) {
            throw new PrestoException(StandardErrorCode.NOT_SUPPORTED, "PrestoDB would misread the Parquet column "
                    + inFile.getPrimitiveType() + " as " + type + ". Use Trino, or write the file with the table's types");
        }
    }

    private static boolean isMisread(Type type, Object stored) {
        if (stored instanceof DecimalLogicalTypeAnnotation) {
            return ((DecimalLogicalTypeAnnotation) stored).getScale() != (type instanceof DecimalType ? ((DecimalType) type).getScale() : 0);
        }
        boolean hasNanos = stored instanceof TimestampLogicalTypeAnnotation && ((TimestampLogicalTypeAnnotation) stored).getUnit() == TimeUnit.NANOS
                || stored instanceof TimeLogicalTypeAnnotation && ((TimeLogicalTypeAnnotation) stored).getUnit() == TimeUnit.NANOS;
        return hasNanos && type.getTypeSignature().getBase().startsWith("time");
    }

    public RichColumnDescriptor getDescriptor() {
        return inFile;
    }

    public int getId() {
        return number;
    }
}
