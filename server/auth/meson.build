# Users, roles, permissions and tokens: who may do what. Pure.
crypt_lib = cpp.find_library('crypt', has_headers : 'crypt.h')

auth_lib = static_library(
  'auth',
  'authorizer.cc',
  'digest_context.cc',
  'errors.cc',
  'go_message.cc',
  'grant.cc',
  'identify.cc',
  'interval_set.cc',
  'jwt/jwt_tokens.cc',
  'jwt/key_file.cc',
  'jwt/password_claim.cc',
  'jwt/signing_key.cc',
  'password/bcrypt.cc',
  'password/password_cache.cc',
  'password/password_checker.cc',
  'password/same_password.cc',
  'records.cc',
  'secret_source.cc',
  'store.cc',
  'store_roles.cc',
  'store_users.cc',
  'tokens/simple_tokens.cc',
  'tokens/token_options.cc',
  include_directories : root_inc,
  cpp_args : coverage_args,
  dependencies : [common_dep, crypt_lib, message_dep, message_json_dep, openssl_dep, proto_dep],
)
auth_dep = declare_dependency(
  link_with : auth_lib,
  dependencies : [common_dep, crypt_lib, message_dep, message_json_dep, openssl_dep, proto_dep],
)
