name: Airflow
documentation: https://airflow.apache.org/docs/
detect:
  images: [apache/airflow]
  settings: ^AIRFLOW__
port: 8080
master_key:
  secrets: [AIRFLOW__CORE__FERNET_KEY]
  encrypted:
    tables: [dag_run, connection, variable]
    columns:
      connection.password: fernet
      connection.extra: fernet
      variable.val: fernet
      trigger.kwargs: fernet
jobs: [airflow-triggerer, airflow-dag-processor]
