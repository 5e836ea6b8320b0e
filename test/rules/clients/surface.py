"""Prints the public names of the Python client, one per line. An added optional parameter or field changes no line."""

import inspect
import re
from typing import is_typeddict

import ledgerline_client
from ledgerline_client import models, params

PROTOCOL = re.compile(r"__(init|a?enter|a?exit|a?iter|a?next)__")


def print_parameters(path, function):
    required = []
    for position, parameter in enumerate(inspect.signature(function).parameters.values()):
        if parameter.kind is parameter.VAR_KEYWORD:
            keywords = re.fullmatch(r"Unpack\[(.*)\]", str(parameter.annotation))
            print(f"{path}(**)")
            for key in eval(keywords[1], function.__globals__).__annotations__ if keywords else []:
                print(f"{path}({key}=)")
        elif parameter.kind is parameter.VAR_POSITIONAL:
            print(f"{path}(*)")
        else:
            suffix = "=" if parameter.kind is parameter.KEYWORD_ONLY else f" at {position}"
            print(f"{path}({parameter.name}{suffix})")
            if parameter.default is parameter.empty:
                required.append(parameter.name)
    print(f"{path} requires ({', '.join(required)})")


def print_class(path, value):
    if is_typeddict(value):
        print(f"{path} requires ({', '.join(sorted(value.__required_keys__))})")
    for base in value.__mro__[:-1]:
        if base is not value and not base.__name__.startswith("_"):
            print(f"{path} extends {base.__name__}")
        if not base.__module__.startswith("ledgerline_client"):
            continue
        assigned = re.findall(r"\bself\.(\w+)(?:: [^=\n]+)? = ", inspect.getsource(base)) if "." not in path else []
        for name in [*vars(base), *inspect.get_annotations(base), *assigned]:
            # Programs do not construct results and tails.
            is_internal = name == "__init__" and (path.startswith("models.") or path.endswith("Tail"))
            if is_internal or (name.startswith("_") and not PROTOCOL.fullmatch(name)):
                continue
            member = getattr(value, name, None)
            print(f"{path}.{name}{' async' if inspect.iscoroutinefunction(member) else ''}")
            if inspect.isfunction(member) or inspect.ismethod(member):
                print_parameters(f"{path}.{name}", member)


exports = {name: getattr(ledgerline_client, name) for name in ledgerline_client.__all__}
for prefix, module in [("models", models), ("params", params)]:
    for name in re.findall(r"^(?:class )?([A-Z]\w*)(?:[(:]| =)", inspect.getsource(module), re.MULTILINE):
        exports[f"{prefix}.{name}"] = getattr(module, name)
for path, value in exports.items():
    print(path)
    if inspect.isclass(value):
        print_class(path, value)
