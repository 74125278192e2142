package org.gatun.coordination;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.io.IOException;
import java.io.Serializable;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.util.Arrays;
import java.util.Collection;
import java.util.Currency;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.introspect.MixInResolver;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;

/** Implements {@link Codec#json}. This is the only class that needs Jackson. */
record JsonCodec<T>(Class<T> type) implements Codec<T> {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .mixInOverrides(new SealedTypes())
            .addModule(new SimpleModule()
                    .addSerializer(Set.class, new SortedElements())
                    .setSerializerModifier(new KnownClasses())
                    .addKeyDeserializer(Object.class, new UntypedKey())
                    .addDeserializer(Object.class, new Untyped<>())
                    .addDeserializer(Number.class, new Untyped<>())
                    .addDeserializer(Serializable.class, new Untyped<>())
                    .addDeserializer(Collection.class, new Untyped<>())
                    .addAbstractTypeMapping(Set.class, LinkedHashSet.class))
            .changeDefaultPropertyInclusion(_ -> JsonInclude.Value.construct(Include.NON_ABSENT, Include.ALWAYS))
            .enable(MapperFeature.INFER_RECORD_GETTERS_FROM_COMPONENTS_ONLY)
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING, EnumFeature.READ_ENUMS_USING_TO_STRING)
            .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .build();

    @Override
    public byte[] encode(final T value) throws IOException {
        try {
            final byte[] bytes = MAPPER.writeValueAsBytes(value);
            // Jackson writes much that it cannot read, and a snapshot replaces the commands that it contains.
            if (!Arrays.equals(bytes, MAPPER.writeValueAsBytes(decode(bytes)))) {
                throw new IOException(
                        "this " + type.getName()
                                + " changes when it is decoded. A map needs keys such as strings or numbers, in their natural order");
            }
            return bytes;
        } catch (final JacksonException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public T decode(final byte[] bytes) throws IOException {
        try {
            return Optional.ofNullable(MAPPER.readValue(bytes, type)).orElseThrow(() -> new IOException("JSON null"));
        } catch (final JacksonException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static boolean isInJdk(final Class<?> type) {
        return type.getName().startsWith("java.");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    private interface Named {}

    /** Annotates the application's sealed types. Jackson looks a name up among their permitted subclasses. */
    private static final class SealedTypes implements MixInResolver {
        @Override
        public @Nullable Class<?> findMixInClassFor(final Class<?> type) {
            if (!type.isSealed() || type.isEnum() || isInJdk(type)) {
                return null;
            }
            final List<Class<?>> leaves = leavesOf(type).distinct().toList();
            if (leaves.stream().map(Class::getSimpleName).distinct().count() < leaves.size()) {
                throw new IllegalArgumentException("subtypes of " + type + " have the same simple name: " + leaves);
            }
            return Named.class;
        }

        private static Stream<Class<?>> leavesOf(final Class<?> type) {
            return type.isSealed() && !type.isEnum()
                    ? Stream.of(type.getPermittedSubclasses()).flatMap(SealedTypes::leavesOf)
                    : Stream.of(type);
        }

        @Override
        public boolean hasMixIns() {
            return true;
        }

        @Override
        public MixInResolver snapshot() {
            return this;
        }
    }

    /** Refuses every class that is not known to come back unchanged. Jackson silently omits parts of many others. */
    private static final class KnownClasses extends ValueSerializerModifier {
        private static final long serialVersionUID = 1;
        private static final Set<Class<?>> VALUES = Set.of(
                String.class,
                Boolean.class,
                Character.class,
                Byte.class,
                Short.class,
                Integer.class,
                Long.class,
                Float.class,
                Double.class,
                BigInteger.class,
                BigDecimal.class,
                UUID.class,
                URI.class,
                Currency.class,
                Optional.class,
                OptionalInt.class,
                OptionalLong.class,
                OptionalDouble.class);

        @Override
        public ValueSerializer<?> modifySerializer(
                final SerializationConfig config,
                final BeanDescription.Supplier bean,
                final ValueSerializer<?> serializer) {
            return check(bean.getBeanClass(), isKnown(bean.getBeanClass()), serializer);
        }

        /** Keys are sorted, which needs an order that is consistent with equals. Object stands for a class not yet known. */
        @Override
        public ValueSerializer<?> modifyKeySerializer(
                final SerializationConfig config,
                final JavaType type,
                final BeanDescription.Supplier bean,
                final ValueSerializer<?> serializer) {
            final Class<?> key = type.getRawClass();
            final boolean isSortable = Comparable.class.isAssignableFrom(key) && key != BigDecimal.class;
            if (key != Object.class && !(isKnown(key) && isSortable && !key.isRecord())) {
                throw new IllegalArgumentException(key.getName() + " cannot be the key of a map. Use a string instead");
            }
            return serializer;
        }

        private static boolean isKnown(final Class<?> type) {
            return type.isRecord()
                    || type.isPrimitive()
                    || Enum.class.isAssignableFrom(type)
                    || VALUES.contains(type)
                    || type.getPackageName().equals("java.time");
        }

        @Override
        public ValueSerializer<?> modifyCollectionSerializer(
                final SerializationConfig config,
                final CollectionType type,
                final BeanDescription.Supplier bean,
                final ValueSerializer<?> serializer) {
            // A priority queue does not iterate in the order in which it is polled.
            final boolean hasOwnOrder = type.isTypeOrSubTypeOf(Queue.class) && !type.isTypeOrSubTypeOf(Deque.class);
            return check(type.getRawClass(), isInJdk(type.getRawClass()) && !hasOwnOrder, serializer);
        }

        @Override
        public ValueSerializer<?> modifyMapSerializer(
                final SerializationConfig config,
                final MapType type,
                final BeanDescription.Supplier bean,
                final ValueSerializer<?> serializer) {
            return check(type.getRawClass(), isInJdk(type.getRawClass()), serializer);
        }

        private static ValueSerializer<?> check(
                final Class<?> type, final boolean isKnown, final ValueSerializer<?> serializer) {
            if (!isKnown) {
                throw new IllegalArgumentException(
                        type.getName() + " could change when it is decoded. Use a record instead");
            }
            return serializer;
        }
    }

    /** Refuses a map key without a declared type, which would come back as a string. */
    private static final class UntypedKey extends KeyDeserializer {
        @Override
        public Object deserializeKey(final String key, final DeserializationContext context) {
            return context.reportInputMismatch(Object.class, "Object and type variables cannot be decoded as keys");
        }
    }

    /** Refuses a value without a declared type, which would come back as a map or as another kind of number. */
    private static final class Untyped<T> extends ValueDeserializer<T> {
        @Override
        public T deserialize(final JsonParser in, final DeserializationContext context) {
            return context.reportInputMismatch(
                    Object.class, "Object, Number, Serializable, Collection and type variables cannot be decoded");
        }
    }

    /** Sorts a set by the text of its elements, because its own order may differ between JVMs. */
    @SuppressWarnings("rawtypes") // As Set.class.
    private static final class SortedElements extends ValueSerializer<Set> {
        @Override
        public void serialize(final Set set, final JsonGenerator out, final SerializationContext context) {
            out.writeStartArray();
            Stream.of(set.toArray()).map(MAPPER::writeValueAsString).sorted().forEach(out::writeRawValue);
            out.writeEndArray();
        }
    }
}
