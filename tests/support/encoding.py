"""Keys, values and credentials in base64, as JSON and HTTP carry them."""

import base64


def b64(data: str | bytes) -> str:
    return base64.b64encode(data.encode() if isinstance(data, str) else data).decode()


def basic(name: str, password: str) -> str:
    """The value of an Authorization header."""
    return "Basic " + b64(f"{name}:{password}")


def key_value(key, value, **fields):
    """The JSON gateway's request for a put."""
    return {"key": b64(key), "value": b64(value), **fields}


def revisions_of(response):
    """Maps each key of the gateway's range response to its last revision."""
    return {base64.b64decode(pair["key"]).decode(): int(pair["mod_revision"])
            for pair in response["kvs"]}


def bytes_of(record, name):
    """The field NAME or NAME_base64 in the JSON of quoratectl or of /kv/."""
    if name in record:
        return record[name].encode()
    return base64.b64decode(record[f"{name}_base64"], validate=True)
