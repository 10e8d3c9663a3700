"""Serves stores over TCP, so that they can run with another release of Ceph or under another kernel.

usage: python3 -m soaking.agent MODULE ADDRESS

Each request is a line with a JSON list. The first one of a connection names a class of the module and its arguments,
and the others name a method of that store. An empty first request ends the agent.
"""
import importlib
import json
import socket
import sys
import threading
import traceback


def serve(target, stream, line):
    is_open = False
    while line:
        name, *arguments = json.loads(line)
        try:
            result = getattr(target, name)(*arguments)
            if not is_open:
                target, result, is_open = result, None, True
            answer = {"result": result}
        except Exception as e:
            traceback.print_exc()
            answer = {"error": f"{type(e).__name__}: {e}"}
        print(json.dumps(answer), file=stream, flush=True)
        line = stream.readline()


def main(module_name, address):
    module = importlib.import_module(f"soaking.{module_name}")
    server = socket.create_server((address, 0))
    print("listening at", *server.getsockname(), flush=True)
    while True:
        stream = server.accept()[0].makefile("rw")
        if not json.loads(line := stream.readline()):
            return
        threading.Thread(target=serve, args=(module, stream, line), daemon=True).start()


if __name__ == "__main__":
    main(*sys.argv[1:])
