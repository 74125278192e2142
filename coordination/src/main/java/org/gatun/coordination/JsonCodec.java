package org.gatun.coordination;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.introspect.MixInResolver;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/** Implements {@link Codec#json}. This is the only class that needs Jackson. */
record JsonCodec<T>(Class<T> type) implements Codec<T> {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .mixInOverrides(new SealedTypes())
            .addModule(new SimpleModule()
                    .addSerializer(Set.class, new SortedElements())
                    .setSerializerModifier(new RecordsOnly())
                    .addDeserializer(Object.class, new Untyped<>())
                    .addDeserializer(Number.class, new Untyped<>())
                    .addAbstractTypeMapping(Set.class, LinkedHashSet.class))
            .changeDefaultPropertyInclusion(_ -> JsonInclude.Value.construct(Include.NON_ABSENT, Include.ALWAYS))
            .enable(MapperFeature.INFER_RECORD_GETTERS_FROM_COMPONENTS_ONLY)
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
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

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    private interface Named {}

    /** Annotates the application's sealed types. Jackson looks a name up among their permitted subclasses. */
    private static final class SealedTypes implements MixInResolver {
        @Override
        public @Nullable Class<?> findMixInClassFor(final Class<?> type) {
            if (!type.isSealed() || type.isEnum() || type.getName().startsWith("java.")) {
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

    /** Refuses to write a class property by property, because that omits the fields that Jackson cannot see. */
    private static final class RecordsOnly extends ValueSerializerModifier {
        private static final long serialVersionUID = 1;

        @Override
        public List<BeanPropertyWriter> changeProperties(
                final SerializationConfig config,
                final BeanDescription.Supplier bean,
                final List<BeanPropertyWriter> properties) {
            if (!bean.getBeanClass().isRecord()) {
                throw new IllegalArgumentException(
                        bean.getBeanClass().getName() + " is not a record, so some of its fields could be lost");
            }
            return properties;
        }
    }

    /** Refuses a value without a declared type, which would come back as a map or as another kind of number. */
    private static final class Untyped<T> extends ValueDeserializer<T> {
        @Override
        public T deserialize(final JsonParser in, final DeserializationContext context) {
            return context.reportInputMismatch(Object.class, "Object, Number and type variables cannot be decoded");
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
