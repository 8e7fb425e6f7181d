take $(ls /usr/lib/postgresql/15/lib/*.so | grep -v llvmjit) /usr/share/postgresql/15/extension
