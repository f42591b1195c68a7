# Certificates, for both ends of a connection. Go's rules decide; OpenSSL parses and verifies
# signatures.
tls_lib = static_library(
  'tls',
  'certificate.cc',
  'chain_limits.cc',
  'der.cc',
  'files.cc',
  'handshake.cc',
  'name_constraints.cc',
  'name_syntax.cc',
  'names.cc',
  'revocation.cc',
  'strength.cc',
  'syntax.cc',
  'verify.cc',
  include_directories : root_inc,
  cpp_args : warm_args,
  dependencies : [common_dep, openssl_dep],
)
tls_dep = declare_dependency(link_with : tls_lib, dependencies : [common_dep, openssl_dep])
