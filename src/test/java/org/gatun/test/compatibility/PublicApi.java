package org.gatun.test.compatibility;

import com.sun.source.util.JavacTask;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.PackageElement;
import javax.lang.model.element.Parameterizable;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.ExecutableType;
import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.lang.model.util.Elements;
import javax.lang.model.util.Types;
import javax.tools.ToolProvider;
import org.gatun.test.hosts.CheckoutPaths;

/**
 * Lists the API of compiled packages as javac sees it, one declaration per line. A line has all that a caller or a
 * subclass can depend on: modifiers, annotations, generic types, exceptions, supertypes and constant values. The members
 * and supertypes that a type inherits through a class outside the API are listed as its own. Not thread-safe.
 */
public final class PublicApi {
    /** Has a file PACKAGE.txt for each public package. */
    static final Path BASELINE = CheckoutPaths.root().resolve("src/test/api");

    private static final Set<Modifier> IMPLEMENTATION =
            Set.of(Modifier.SYNCHRONIZED, Modifier.NATIVE, Modifier.TRANSIENT, Modifier.VOLATILE);

    private final Elements elements;
    private final Types types;
    private final Collection<String> packages;

    PublicApi(final String classPath, final Collection<String> packages) {
        final JavacTask task = (JavacTask) ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, null, List.of("-proc:none", "-cp", classPath), null, null);
        this.elements = task.getElements();
        this.types = task.getTypes();
        this.packages = packages;
    }

    /** Returns the API of the compiled modules of this checkout. */
    static PublicApi ofCheckout() throws IOException {
        try (Stream<Path> modules = Files.list(CheckoutPaths.root());
                Stream<Path> files = Files.list(BASELINE)) {
            return new PublicApi(
                    modules.map(module -> module.resolve("target/classes") + File.pathSeparator)
                                    .collect(Collectors.joining())
                            + System.getProperty("java.class.path"),
                    files.map(file -> file.getFileName().toString().replaceFirst("\\.txt$", ""))
                            .sorted()
                            .toList());
        }
    }

    /** Rewrites the baseline, and prints the changes. */
    public static void main(final String[] arguments) throws IOException {
        final PublicApi api = ofCheckout();
        for (final String name : api.packages()) {
            final Path file = BASELINE.resolve(name + ".txt");
            final List<String> lines = api.list(name);
            changes(Files.readAllLines(file), lines).forEach(System.out::println);
            Files.write(file, lines);
        }
    }

    /** Returns the removed lines, prefixed with "-", and then the added ones, prefixed with "+". */
    static List<String> changes(final List<String> baseline, final List<String> current) {
        return Stream.concat(
                        baseline.stream()
                                .filter(line -> !current.contains(line))
                                .map("- "::concat),
                        current.stream()
                                .filter(line -> !baseline.contains(line))
                                .map("+ "::concat))
                .toList();
    }

    Collection<String> packages() {
        return packages;
    }

    /**
     * Returns the sorted declarations of a package.
     *
     * @throws IllegalArgumentException if the package is not on the class path
     */
    List<String> list(final String name) {
        final PackageElement found = elements.getPackageElement(name);
        if (found == null || found.getEnclosedElements().isEmpty()) {
            throw new IllegalArgumentException("no compiled classes in the package " + name);
        }
        final Set<String> lines = new TreeSet<>(List.of(join(annotations(found), "package", name)));
        ElementFilter.typesIn(found.getEnclosedElements()).forEach(type -> addType(type, lines));
        return lines.stream()
                .map(line -> line.replaceAll("\\b(java\\.lang|org\\.jspecify\\.annotations)\\.(?=[A-Z@])", ""))
                .toList();
    }

    private void addType(final TypeElement type, final Set<String> lines) {
        if (!isVisible(type)) {
            return;
        }
        final String prefix = type + ": ";
        lines.add(prefix + join(modifiers(type), type.getKind(), typeParameters(type)));
        type.getPermittedSubclasses().stream()
                .filter(subclass -> isVisible(types.asElement(subclass)))
                .forEach(subclass -> lines.add(prefix + "permits " + subclass));
        if (!type.getRecordComponents().isEmpty()) {
            lines.add(prefix + "components " + type.getRecordComponents());
        }
        addSupertypes(prefix, type.asType(), lines);
        for (final Element member : elements.getAllMembers(type)) {
            final Element owner = member.getEnclosingElement();
            if (!isVisible(member) || !owner.equals(type) && isApi(owner)) {
                continue;
            }
            if (member instanceof TypeElement nested) {
                addType(nested, lines);
            } else if (member instanceof ExecutableElement method) {
                lines.add(prefix + describe(method, (ExecutableType) memberType(type, member)));
            } else if (member instanceof VariableElement field) {
                final Object constant = field.getConstantValue();
                final String value = constant == null ? "" : "= " + elements.getConstantExpression(constant);
                lines.add(prefix + join(field, ":", modifiers(field), memberType(type, member), value));
            }
        }
    }

    private void addSupertypes(final String prefix, final TypeMirror type, final Set<String> lines) {
        for (final TypeMirror supertype : types.directSupertypes(type)) {
            if (!isApi(types.asElement(supertype))) {
                addSupertypes(prefix, supertype, lines);
            } else if (!supertype.toString().equals(Object.class.getName())) {
                lines.add(prefix + "extends " + supertype);
            }
        }
    }

    private TypeMirror memberType(final TypeElement type, final Element member) {
        return types.asMemberOf((DeclaredType) type.asType(), member);
    }

    private static String describe(final ExecutableElement method, final ExecutableType type) {
        return join(
                method.getSimpleName() + "(" + type.getParameterTypes() + ")",
                ":",
                modifiers(method),
                method.isVarArgs() ? "varargs" : "",
                typeParameters(method),
                type.getReturnType(),
                type.getThrownTypes().isEmpty() ? "" : "throws " + type.getThrownTypes(),
                method.getDefaultValue() == null ? "" : "default " + method.getDefaultValue());
    }

    /** Returns true if the type is in a public package, or is a public type of the JDK or a library, even an absent one. */
    private boolean isApi(final Element type) {
        final String name = elements.getPackageOf(type).getQualifiedName().toString();
        return type.asType().getKind() == TypeKind.ERROR
                || isVisible(type) && (packages.contains(name) || !name.startsWith("org.gatun."));
    }

    private static boolean isVisible(final Element element) {
        return element.getModifiers().contains(Modifier.PUBLIC)
                || element.getModifiers().contains(Modifier.PROTECTED);
    }

    private static String annotations(final Element element) {
        return join(element.getAnnotationMirrors().toArray());
    }

    private static String modifiers(final Element element) {
        final List<Object> words = new ArrayList<>(List.of(annotations(element)));
        element.getModifiers().stream()
                .filter(modifier -> !IMPLEMENTATION.contains(modifier))
                .forEach(words::add);
        return join(words.toArray());
    }

    private static String typeParameters(final Parameterizable element) {
        return element.getTypeParameters().isEmpty()
                ? ""
                : element.getTypeParameters().stream()
                        .map(parameter -> parameter + " extends " + parameter.getBounds())
                        .collect(Collectors.joining(", ", "<", ">"));
    }

    private static String join(final Object... words) {
        return Stream.of(words)
                .map(String::valueOf)
                .filter(word -> !word.isEmpty())
                .collect(Collectors.joining(" "));
    }
}
