auth_world_lib = static_library(
  'auth_world',
  'store_world.cc',
  'test_keys.cc',
  include_directories : root_inc,
  dependencies : [auth_dep, openssl_dep],
)
auth_world_dep = declare_dependency(link_with : auth_world_lib, dependencies : auth_dep)

test(
  'auth',
  executable(
    'auth_test',
    'advisories_test.cc',
    'authorizer_test.cc',
    'bcrypt_test.cc',
    'identify_test.cc',
    'interval_set_test.cc',
    'jwt_tokens_test.cc',
    'lru_map_test.cc',
    'password_cache_test.cc',
    'password_checker_test.cc',
    'records_test.cc',
    'signing_key_test.cc',
    'simple_tokens_test.cc',
    'store_test.cc',
    'token_options_test.cc',
    dependencies : [test_dep, auth_world_dep],
  ),
  suite : 'quick',
)
test(
  'auth_etcd',
  executable(
    'auth_etcd_test', 'etcd_test.cc',
    dependencies : [test_dep, auth_world_dep, boltfile_dep, grpc_client_dep, peers_dep],
  ),
  suite : 'quick',
  timeout : 300,
)
